# shellcheck shell=bash
# A large commit returns when the node to which its payload is still in flight shuts down, and leaves the origin a quorum.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must with_plugin
must spaces_make 2
must cluster_start 2
must sql 1 "CREATE DATABASE t; CREATE TABLE t.b (id INT PRIMARY KEY, b LONGBLOB)"
must sql 2 "SET GLOBAL wsrep_desync = ON" # keeps the leadership away
must wait_until 30 leads 1

in_flight() { sql 1 "SELECT STATE FROM information_schema.PROCESSLIST WHERE TIME >= 3" | grep -q "Waiting for certification"; }
must space_narrow 2 8mbit
sql 1 "INSERT INTO t.b VALUES (1, REPEAT('a', 15000000)), (2, REPEAT('b', 15000000)); SELECT 'committed'" >"$LS_WORK/answer" 2>&1 &
must wait_until 30 in_flight
must node_stop 2
expect "the client gets an answer" wait_until 30 test -s "$LS_WORK/answer"
expect_same "which is a commit" committed "$(cat "$LS_WORK/answer")"
must space_widen 2
must node_start 2
expect "both nodes have the rows" tables_equal "1 2" t.b
