# An operator kills all servers to get rid of an ALTER TABLE that does not end. It does not hold the restart up, nor a bootstrap.
# One that a client has seen succeed is never abandoned.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 3
must keys_table 1 t.k
must sql 1 "CREATE TABLE t.big (i INT PRIMARY KEY); INSERT INTO t.big SELECT seq FROM t.seq_1_to_100"

# stall NODE...: their next ALTER TABLE of t.big does not end, because appliers do not break LOCK TABLES.
stall() {
    for node; do
        session_open "lock$node" "$node"
        must session "lock$node" "LOCK TABLES t.big WRITE"
    done
}
alter() { sql 1 "ALTER TABLE t.big ADD $1 INT, ALGORITHM=COPY"; }
kill_all() {
    for node; do kill -STOP "$(node_pid "$node")"; done
    for node; do node_kill "$node" && session_close "lock$node"; done
    log_mark 1 2 3
}
start_all() {
    for node; do node_launch "$node"; done
    for node; do must node_wait "$node" 180; done
}
any_log_adds() { log_adds 1 "$1" || log_adds 2 "$1" || log_adds 3 "$1"; }
columns() {
    for node; do
        sql "$node" "SET wsrep_sync_wait = 15; SELECT GROUP_CONCAT(column_name ORDER BY ordinal_position), (SELECT COUNT(*) FROM t.big)
            FROM information_schema.columns WHERE table_schema = 't' AND table_name = 'big'" | tr '\t' :
    done | paste -sd ' '
}
run_away() {
    must tables_equal "1 2 3" t.big
    log_mark 1 2 3
    stall 1 2 3
    alter "$1" 2>/dev/null &
    for node in 1 2 3; do must wait_until 60 log_adds $node "Long DDL"; done
}

run_away a
sql 2 "SET wsrep_sync_wait = 0; INSERT INTO t.k VALUES ('waiting')" 2>/dev/null &
sql 3 "CREATE TABLE t.queued (i INT PRIMARY KEY)" 2>/dev/null &
sleep 1
kill_all 1 2 3
start_all 1 2 3
expect "after a restart the statement is abandoned" any_log_adds "is abandoned"
expect_same "  on all nodes" "i:100 i:100 i:100" "$(columns 1 2 3)"
expect "  and the cluster takes writes" sql 2 "INSERT INTO t.k VALUES ('after')"
expect "  on equal nodes" tables_equal "1 2 3" t.k t.queued

run_away b
kill_all 1 2 3
must sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' "$(node_dir 2)/data/grastate.dat"
must node_start 2 --wsrep-new-cluster
expect "a bootstrap abandons it too" log_adds 2 "is abandoned"
start_all 1 3
expect_same "  on all nodes" "i:100 i:100 i:100" "$(columns 1 2 3)"

must node_stop 3
log_mark 1 2
stall 1 2
alter d 2>/dev/null &
for node in 1 2; do must wait_until 60 log_adds $node "Long DDL"; done
kill_all 1 2
start_all 1 2
node_launch 3
expect "a node that was down meanwhile does not execute it, and ends" ends_within 90 3
expect "  and says why" log_says 3 "has abandoned the DDL statement"
: >"$(node_log 3)" # the abort is no crash
: >"$(node_dir 3)/output"
start_all 3
expect_same "  and is equal after a restart" "i:100 i:100 i:100" "$(columns 1 2 3)"

# The origin finishes and answers. It is lost, and the other nodes crash in the statement.
must tables_equal "1 2 3" t.big
log_mark 1 2 3
stall 1 2 3
alter c &
statement=$!
for node in 1 2 3; do must wait_until 60 log_adds $node "Long DDL"; done
must session lock1 "UNLOCK TABLES"
expect "a long statement succeeds on its origin" wait "$statement"
kill_all 1 2 3
node_wipe 1
start_all 2 3
expect_same "  so the recovery source completes it" "i,c:100 i,c:100" "$(columns 2 3)"
