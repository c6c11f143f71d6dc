# An applier that scans a table without a key for one stream would wait for ever for the rows of another. One of the two gets error 1213
# instead, wherever they run. Streams that do not meet in that way commit.
# shellcheck shell=bash source=test/cluster/lib/streams.sh
. "$(dirname "$0")/lib/streams.sh"
test_begin
must cluster_start 3
must streams_table
must session_open same 1
must session_open other 2
must session_open scanner 1
must session_open gate 1
for name in same other scanner; do
    must answers $name "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED; $STREAM_ROWS, innodb_snapshot_isolation = 0, wsrep_sync_wait = 7"
done

# both_insert SESSION COLUMNS: that session and the scanner each stream a row into a new table.
both_insert() {
    sql 1 "CREATE OR REPLACE TABLE t.k ($2)" && answers "$1" "BEGIN; INSERT INTO t.k (n) VALUES (1)" &&
        answers scanner "BEGIN; INSERT INTO t.k (n) VALUES (2)"
}

for first in same other; do
    for columns in "n INT" "n INT, u INT UNIQUE"; do
        must both_insert $first "$columns"
        session_send scanner "UPDATE t.k SET n = 3 WHERE n = 2"
        expect "$first node, ($columns): the update gets 1213" gets_deadlock scanner
        expect "a transaction that is not streamed commits" sql 3 "INSERT INTO t.k (n) VALUES (5)"
        must answers $first COMMIT
        expect "it can be repeated after the other stream" answers scanner "BEGIN; INSERT INTO t.k (n) VALUES (2); UPDATE t.k SET n = 3 WHERE n = 2; COMMIT"
        must counts 3 "1 2 3" "t.k WHERE n IN (1, 3, 5)"
    done

    must both_insert $first "n INT"
    expect "$first node: two streams may insert" answers scanner "INSERT INTO t.k VALUES (4); COMMIT"
    must answers $first ROLLBACK
    expect "a rollback frees the table" answers scanner "DELETE FROM t.k"

    must both_insert $first "n INT, KEY (n)"
    session_send scanner "SET wsrep_trx_fragment_size = 100; DELETE FROM t.k WHERE n = 2; COMMIT; $STREAM_ROWS"
    expect "$first node: a delete in the commit fragment gets 1213" gets_deadlock scanner
    must answers $first COMMIT

    must both_insert $first "n INT NOT NULL UNIQUE"
    expect "$first node: a unique key without NULL is enough" answers scanner "UPDATE t.k SET n = 3 WHERE n = 2; COMMIT"
    must answers $first COMMIT
done
expect "the log names the table" log_says 1 "another open stream writes table t.k"

# The other stream's fragment is ordered, but waits on node1 before it has locked t.k.
must sql 1 "CREATE OR REPLACE TABLE t.k (n INT)"
must answers scanner "SET wsrep_trx_fragment_size = 2, wsrep_sync_wait = 0; BEGIN; INSERT INTO t.k VALUES (2)"
must answers gate "LOCK TABLES t.s WRITE"
must answers other "SET wsrep_trx_fragment_size = 2; BEGIN; INSERT INTO t.s (trx, n) VALUES ('other', 1); INSERT INTO t.k VALUES (1)"
session_send scanner "UPDATE t.k SET n = 3 WHERE n = 2"
expect "certification finds a stream that is not applied yet" gets_deadlock scanner
must answers gate "UNLOCK TABLES"
must answers other COMMIT
expect "all nodes have that stream's row only" counts 1 "1 2 3" t.k
streams_are_over "1 2 3"
