# A fragment fails certification inside a function or trigger. The whole transaction is rolled back, on its own node too.
# shellcheck shell=bash source=test/cluster/lib/streams.sh
. "$(dirname "$0")/lib/streams.sh"
THREADS=1
without_switch
test_begin
must cluster_prepare 2
NODE_CNF="$NODE_CNF
log-bin
log-slave-updates" node_configure 2
must cluster_launch
must streams_table
must client 1 --delimiter=/ -e "USE t/
    CREATE TABLE gate (id INT PRIMARY KEY AUTO_INCREMENT)/ CREATE TABLE r (id INT PRIMARY KEY)/ CREATE TABLE a (id INT PRIMARY KEY)/
    CREATE FUNCTION f(i INT) RETURNS INT DETERMINISTIC BEGIN INSERT INTO r VALUES (i); RETURN i; END/
    CREATE TRIGGER inserted BEFORE INSERT ON a FOR EACH ROW INSERT INTO r VALUES (NEW.id)/"

has_received() { [ "$(status 1 wsrep_local_recv_queue)" -ge 2 ]; }

# loses NAME ID STATEMENT: node 2 has written that row, and node 1 has yet to apply it.
loses() {
    must session_open "$1" 1
    must answers "$1" "SET wsrep_trx_fragment_unit = '${UNIT:-rows}', wsrep_trx_fragment_size = 1; BEGIN;
        INSERT INTO t.s (trx, n) VALUES ('$1', 1)"
    must session_open lock 1
    must answers lock "LOCK TABLES t.gate WRITE"
    must sql 2 "INSERT INTO t.gate VALUES (); INSERT INTO t.r VALUES ($2)"
    must wait_until 30 has_received
    expect "$1: the client gets 1213" grep -q '^ERROR 1213 ' <<<"$(session "$1" "$3")"
    session_close lock
    session "$1" "COMMIT" >/dev/null
    expect "  and can go on" answers "$1" "SELECT 1 INTO @one; BEGIN; INSERT INTO t.s (trx, n) VALUES ('after $1', 1); COMMIT"
    session_close "$1"
    expect "  no node has its rows" has_rows "$1" 0 "1 2"
    expect "  all have its next transaction" has_rows "after $1" 1 "1 2"
}

loses function 1 "DO t.f(1)"
loses trigger 2 "INSERT INTO t.a VALUES (2)"
UNIT=statements loses statements 3 "INSERT INTO t.a VALUES (3)"
expect "the nodes are equal" tables_equal "1 2" t.r t.a
streams_are_over "1 2"

# With a binary log, ROLLBACK TO a savepoint from before the first row ends the stream, and the transaction goes on.
must sql 2 "CREATE SEQUENCE t.ids NOCACHE INCREMENT BY 0 ENGINE=InnoDB"
for value in 1 "NEXTVAL(t.ids)"; do
    expect_silent "ROLLBACK TO after a row with $value" sql 2 "SET wsrep_trx_fragment_unit = 'rows', wsrep_trx_fragment_size = 1;
        BEGIN; SAVEPOINT s; INSERT INTO t.s (trx, n) VALUES ('undone', $value); ROLLBACK TO s;
        INSERT INTO t.s (trx, n) VALUES ('$value', 1); COMMIT"
    expect "  leaves no row" has_rows undone 0 "1 2"
    expect "  and no fragment" wait_until 20 has_fragments 0 "1 2"
    expect "  and the rest commits" has_rows "$value" 1 "1 2"
done
