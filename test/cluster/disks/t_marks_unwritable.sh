# shellcheck shell=bash
# A node that cannot write or remove a safety mark does not take the step that the mark guards, and says why.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 2
must sql 1 "SET GLOBAL wsrep_provider_options='pc.weight=3'"
must keys_table 1 t.k
must tables_equal "1 2" t.k
data=$(node_dir 2)/data

# A file is replaced through NAME.new, and a directory of that name prevents it.
block() { mkdir "$data/$1.new"; }
unblock() { rmdir "$data/$1.new"; }
isolate() { sql 2 "SET GLOBAL wsrep_provider_options='gmcast.isolate=$1'"; }
aborts_with() { wait_until 60 log_adds 2 "$1" && ends_within 60 2 && node_kill 2; }

log_mark 2
must block grastate.dat
must chmod 400 "$data/grastate.dat"
must sql 1 "CREATE TABLE t.later (id INT PRIMARY KEY)"
must aborts_with "Cannot record that a DDL statement begins: .*grastate.dat"
expect "DDL does not begin without its mark" test ! -e "$data/t/later.frm"
must unblock grastate.dat
must chmod 600 "$data/grastate.dat"
must node_start 2
expect "after the repair the node needs no SST" came_back_by_ist 2
expect "  and has the table" tables_equal "1 2" t.later

must block lockstep-no-quorum.dat
must isolate 1
expect "an unrecorded loss of quorum is logged" wait_until 60 log_adds 2 "Cannot record the loss of quorum at seqno .*lockstep-no-quorum.dat"
must mv "$data/lockstep-no-quorum.dat.new" "$data/lockstep-no-quorum.dat"
isolate 0
expect "a node does not rejoin with that mark" aborts_with "Cannot record that this node has quorum"
must rmdir "$data/lockstep-no-quorum.dat"
must node_start 2

must node_stop 2
must rm "$data"/lockstep-*.sst "$data"/lockstep-*.log "$data/grastate.dat"
echo garbage >"$data/lockstep-restored.dat"
node_launch 2
expect "an unreadable mark still protects a restored database" aborts_with "An SST would replace a restored database"
must rm "$data/lockstep-restored.dat"
must node_start 2
expect "without it the node joins" tables_equal "1 2" t.k t.later
