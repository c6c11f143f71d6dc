# shellcheck shell=bash
# lockstep-mariadbd-safe reports the seqno of the write-set log, in each way that cluster managers ask. A manager that hands
# that seqno back to the node does not make it skip commits.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/managers/reported.sh"
NODE_CNF="innodb-flush-log-at-timeout=2700"
NODE_OPTIONS="cluster.managed=no" # no commit may sync InnoDB
test_begin
must wrapper_install
must cluster_start 1
must keys_table 1 t.k
must sql 1 "FLUSH NO_WRITE_TO_BINLOG ENGINE LOGS; $(seq -f "INSERT INTO t.k VALUES ('%g');" 20)"
uuid=$(status 1 wsrep_cluster_state_uuid)
last=$(status 1 wsrep_last_committed)
dir=$(node_dir 1)
node_kill 1

expect_same "the agent finds one position, the last commit's" "$last" "$(reported 1)"
stored=$(stored 1)
say "    InnoDB is at $stored, the log at $last" # equal only if InnoDB happened to write a checkpoint

# As mariadb-operator asks: through PATH, and on standard error.
ln -s lockstep-mariadbd-safe "$LS_WORK/bin/mariadbd"
grep -v '^log-error' "$dir/my.cnf" >"$LS_WORK/pod.cnf"
PATH=$LS_WORK/bin:$PATH mariadbd --defaults-file="$LS_WORK/pod.cnf" --user="$(stat -c %U "$dir")" --wsrep_recover 2>"$LS_WORK/pod.log"
expect_same "a link named mariadbd reports it on standard error" "$last" "$(position_in "$LS_WORK/pod.log")"
expect_same "and passes other calls on" "$(mariadbd --version | cut -d ' ' -f 2-)" "$("$LS_WORK/bin/mariadbd" --version | cut -d ' ' -f 2-)"
# As kolla asks: in the error log of the option file.
(cd / && as_server "$LS_WORK/bin/lockstep-mariadbd-safe" --defaults-file="$dir/my.cnf" --wsrep-recover) >/dev/null 2>&1
expect_same "or in the configured error log" "$last" "$(position_in "$(node_log 1)")"

compared() { "$(ctl_program)" --no-defaults recovery-position "$1" "$dir/data" 2>/dev/null; }
other=11111111-2222-3333-4444-555555555555
expect_same "another cluster's database is not raised" "$other:3" "$(compared "$other:3")"
expect_same "nor one without a position" "$uuid:-1" "$(compared "$uuid:-1")"
expect_same "one that is ahead of the log is not lowered" "$uuid:999" "$(compared "$uuid:999")"
touch "$dir/data/sst_in_progress"
expect_same "an interrupted SST is not raised" "$uuid:$stored" "$(compared "$uuid:$stored")"
rm "$dir/data/sst_in_progress"
echo "uuid: nonsense" >"$dir/data/grastate.dat"
expect_silent "files that cannot be read give no position" reported 1 "$LS_WORK/bin/mariadbd"

# The operator writes the winner's position into grastate.dat; a script might pass it as an option.
printf 'version: 2.1\nuuid: %s\nseqno: %s\nsafe_to_bootstrap: 1' "$uuid" "$last" >"$dir/data/grastate.dat"
rm "$dir/started"
must node_start 1 --wsrep-new-cluster --wsrep-start-position="$uuid:$last"
expect_same "the bootstrap applies every commit all the same" 20 "$(sql 1 "SELECT COUNT(*) FROM t.k")"
must node_stop 1
expect "after a clean stop, grastate.dat counts again" test ! -e "$dir/data/lockstep-reported.dat"
