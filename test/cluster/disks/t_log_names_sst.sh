# shellcheck shell=bash
# The stock SST scripts neither wipe the joiner's log, identity and links, nor copy the donor's.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_prepare 2
must node_start 1 --wsrep-new-cluster
must keys_table 1 t.k
donor=$(node_dir 1)/data joiner=$(node_dir 2)/data
# The provider reads no file of this number, so the joiner can have it only from the script.
must cp -a "$donor/lockstep-identity.sst" "$donor/lockstep-9.sst"
must ln -s lockstep-9.sst "$donor/lockstep-9.log"

for method in rsync mariabackup; do
    must node_wipe 2
    must cp -a "$donor/lockstep-9.sst" "$joiner/lockstep-8.sst"
    must ln -s lockstep-8.sst "$joiner/lockstep-8.log"
    must node_start 2 --wsrep-sst-method=$method
    must log_says 2 "SST received:"
    expect_same "$method keeps the joiner's files and brings none" "lockstep-8.log lockstep-8.sst" "$(cd "$joiner" && echo lockstep-?.*)"
    expect "  the node has restored none" eval "! log_says 2 'written again'"
    must sql 2 "INSERT INTO t.k VALUES ('$method')"
    must node_stop 2
    log_mark 2
    must node_start 2
    expect "  and returns with its log" eval "came_back_by_ist 2 && ! log_adds 2 'Not using the write-set log'"
    must node_stop 2
done
