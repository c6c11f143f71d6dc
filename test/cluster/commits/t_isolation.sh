# The anomalies of docs/guarantees.md, each as one interleaving of two transactions. t_history.sh searches for them under faults.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
THREADS=1 # so that one lock holds back all that a node applies
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t; CREATE TABLE t.gate (id SERIAL); CREATE TABLE t.r (id INT PRIMARY KEY, v INT);
    INSERT INTO t.r VALUES (1, 0), (2, 0)"
for name in a neighbour; do must session_open $name 1; done
for name in b gate; do must session_open $name 2; done
both="SELECT GROUP_CONCAT(v ORDER BY id) FROM t.r"

rows() { sql "$1" "SET wsrep_sync_wait=1; $both"; }
# succeeds SESSION STATEMENTS; fails_with ERRNO SESSION STATEMENTS
succeeds() { is_silent session "$@"; }
fails_with() { grep -q "^ERROR $1 " <<<"$(session "${@:2}")"; }
# start_over LEVEL SNAPSHOT_ISOLATION
start_over() {
    local name
    for name in a neighbour b; do
        must succeeds $name "ROLLBACK; SET SESSION TRANSACTION ISOLATION LEVEL $1; SET wsrep_sync_wait=1, innodb_snapshot_isolation=$2"
    done
    must sql 1 "SET wsrep_sync_wait=15; UPDATE t.r SET v = 0"
    must tables_equal "1 2" t.r
}
has_sent_more() { [ "$(status 2 wsrep_replicated)" -gt "$1" ]; }

for level in "READ COMMITTED" "REPEATABLE READ" SERIALIZABLE; do
    start_over "$level" OFF
    must succeeds a "BEGIN; UPDATE t.r SET v = 1 WHERE id = 1"
    must succeeds b "BEGIN; UPDATE t.r SET v = 2 WHERE id = 2; UPDATE t.r SET v = 2 WHERE id = 1"
    must succeeds a "UPDATE t.r SET v = 1 WHERE id = 2; COMMIT"
    expect "$level: no dirty write" fails_with 1213 b COMMIT
    expect_same "  both rows are of the first transaction" "1,1 1,1" "$(rows 1) $(rows 2)"

    # Only a streaming transaction has uncommitted rows on other nodes.
    if has_patches; then
        start_over "$level" OFF
        must succeeds a "SET wsrep_trx_fragment_size=1; BEGIN; UPDATE t.r SET v = 9"
        must wait_until 20 eval "[ \"\$(sql 2 'SET SESSION TRANSACTION ISOLATION LEVEL READ UNCOMMITTED; $both')\" = 9,9 ]"
        expect_same "$level: no dirty read" 0,0 "$(session b "$both")"
        must succeeds a "ROLLBACK; SET wsrep_trx_fragment_size=0"
    else
        expect "$level: no stream without patches" refused 1231 1 "SET wsrep_trx_fragment_size=1"
    fi

    # Each transaction reads both rows and writes one. The second is ordered before its node has applied the first.
    start_over "$level" ON
    seen="$(session a "BEGIN; UPDATE t.r SET v = 1 WHERE id = 1; $both") $(session b "BEGIN; UPDATE t.r SET v = 2 WHERE id = 2; $both")"
    expect_same "$level: no circular information flow" "1,0 0,2" "$seen"
    must succeeds gate "LOCK TABLES t.gate READ"
    must sql 1 "INSERT INTO t.gate VALUES ()"
    must succeeds a COMMIT
    sent=$(status 2 wsrep_replicated)
    session_send b COMMIT
    must wait_until 20 has_sent_more "$sent"
    must succeeds gate "UNLOCK TABLES"
    expect_silent "$level: read locks stay on their node" session_answer b
    expect_same "  so write skew is possible" "1,2 1,2" "$(rows 1) $(rows 2)"
done

start_over "REPEATABLE READ" ON
must test "$(session b "BEGIN; SELECT v FROM t.r WHERE id = 1")" = 0
must sql 1 "UPDATE t.r SET v = 1"
must tables_equal "1 2" t.r
expect_same "with snapshot isolation: no read skew" 0 "$(session b "SELECT v FROM t.r WHERE id = 2")"
expect "and no lost update" fails_with 1020 b "UPDATE t.r SET v = 2 WHERE id = 1"

# one_loses ROW: two transactions on node1 have read both rows. One writes row 1, and the other that row.
one_loses() {
    start_over SERIALIZABLE OFF
    [ "$(session a "BEGIN; $both") $(session neighbour "BEGIN; $both")" = "0,0 0,0" ] || return 1
    session_send a "UPDATE t.r SET v = 1 WHERE id = 1"
    session_send neighbour "UPDATE t.r SET v = 2 WHERE id = $1"
    [ "$({ session_answer a && session_answer neighbour; } | grep -c '^ERROR 1213 ')" = 1 ]
}
expect "SERIALIZABLE on one node: no lost update" one_loses 1
expect "and no write skew" one_loses 2
