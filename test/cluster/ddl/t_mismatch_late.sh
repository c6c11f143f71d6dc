# shellcheck shell=bash
# A statement fails on a node during its IST, after the other node has restarted and forgotten its own outcome.
# shellcheck source=test/cluster/ddl/mismatch.sh
. "$(dirname "$0")/ddl/mismatch.sh"
ignoring_ddl_errors
test_begin
must with_plugin
must cluster_start 2
must sql 1 "CREATE DATABASE d; CREATE TABLE d.t (id INT PRIMARY KEY)"
must tables_equal "1 2" d.t
must sql 2 "SET wsrep_on = OFF; ALTER TABLE d.t ADD stray INT"
must node_stop 2
expect "a statement fails everywhere" refused 1050 1 "CREATE TABLE d.t (id INT)"
must sql 1 "OPTIMIZE TABLE d.none; ALTER TABLE IF EXISTS d.none ADD x INT" >/dev/null
must sql 1 "ALTER TABLE d.t ADD stray INT, ADD acknowledged INT"
seqno=$(status 1 wsrep_last_committed)
must node_stop 1
must node_start 1 --wsrep-new-cluster
log_mark 2
must node_start 2
expect "the node returns by IST" came_back_by_ist 2
for node in 1 2; do
    expect "node$node shows a mismatch" wait_until 30 lists $node 2
    expect_same "  only for the statement that was acknowledged" "[{\"seqno\":$seqno,\"node\":\"node2\",\"error\":1060}]" \
        "$(status $node lockstep_ddl_mismatches)"
done
expect "and that node is in doubt" wait_until 20 test -e "$(node_dir 2)/data/lockstep-differs.dat"
