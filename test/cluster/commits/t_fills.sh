# The removal of a parent is rolled back for a concurrent child with its value, and is left alone beside any other child.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t; USE t;
    CREATE TABLE doc (id VARCHAR(9), version INT, PRIMARY KEY (id, version));
    CREATE TABLE note (id SERIAL, doc CHAR(9), FOREIGN KEY (doc) REFERENCES doc (id));
    INSERT INTO doc SELECT CONCAT('d', seq DIV 2), seq MOD 2 FROM seq_0_to_9"
must tables_equal "1 2" t.doc

# beside NODE CHILD PARENT: that node commits a child while node1 has deleted a parent. Prints what node1's COMMIT gets.
beside() {
    is_silent session removal "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED; BEGIN; DELETE FROM t.doc WHERE id = '$3' AND version = 1" &&
        sql "$1" "INSERT INTO t.note (doc) VALUES ('$2')" && sql 1 "SET wsrep_sync_wait=1; SELECT 1 FROM t.note LIMIT 0" || return
    session removal "COMMIT" 2>&1 | grep -o 'ERROR [0-9]*' || echo OK
}
must session_open removal 1
expect_same "a child of another parent on the same node" OK "$(beside 1 d0 d1)"
expect_same "  and on another node" OK "$(beside 2 d0 d2)"
expect_same "its own child on the same node" "ERROR 1213" "$(beside 1 D3 d3)"
expect_same "  and on another node" "ERROR 1213" "$(beside 2 d4 d4)"
expect_same "no transaction was replayed" 0 "$(status 1 wsrep_local_replays)"
expect "the nodes are equal" tables_equal "1 2" t.doc t.note
