# An open stream whose keys miss a conflict claims the tables concerned, whatever their names, and no others. The other write gets
# error 1213 from certification, and all nodes stay.
# shellcheck shell=bash source=test/cluster/lib/streams.sh
. "$(dirname "$0")/lib/streams.sh"
test_begin
must cluster_prepare 2
must node_start 1 --wsrep-new-cluster
must node_start 2
must streams_table
PARENT="\`t-2\`.\`pär ent\`"
must sql 1 "SET NAMES utf8mb4; CREATE DATABASE \`t-2\`; CREATE TABLE t.gate (id SERIAL); CREATE TABLE t.lone (id SERIAL);
    CREATE TABLE $PARENT (id INT PRIMARY KEY, tenant INT, UNIQUE (tenant, id)); INSERT INTO $PARENT VALUES (1, 1), (2, 2);
    CREATE TABLE t.c (id INT PRIMARY KEY, tenant INT, p INT, FOREIGN KEY (tenant, p) REFERENCES $PARENT (tenant, id))"
must session_open stream 1
must answers stream "SET NAMES utf8mb4; $STREAM_ROWS"
for name in gate writer bystander; do
    must session_open $name 2
    must answers $name "SET NAMES utf8mb4, wsrep_sync_wait = 0, wsrep_retry_autocommit = 0"
done
has_sent() { [ "$(status 2 wsrep_replicated)" -ge "$1" ]; }

# race STREAMED WRITTEN: node2 sends the second statement, and one on another table, before it has applied the first.
race() {
    must tables_equal "1 2" t.c
    local sent failures
    sent=$(status 2 wsrep_replicated) failures=$(status 2 wsrep_local_cert_failures)
    must answers gate "LOCK TABLES t.gate WRITE"
    must answers stream "BEGIN; INSERT INTO t.gate VALUES (); $1"
    session_send writer "$2"
    session_send bystander "INSERT INTO t.lone VALUES ()"
    must wait_until 30 has_sent $((sent + 2))
    must answers gate "UNLOCK TABLES"
    expect "$2 gets 1213" gets_deadlock writer
    expect_same "  from certification" $((failures + 1)) "$(status 2 wsrep_local_cert_failures)"
    expect_silent "  a write to another table commits" session_answer bystander
    expect "  and so does the stream" answers stream COMMIT
}
race "DELETE FROM $PARENT WHERE id = 1" "INSERT INTO t.c VALUES (1, 1, 1)"
race "INSERT INTO t.c VALUES (2, 2, 2)" "DELETE FROM $PARENT WHERE id = 2"
expect "both nodes have the stream's child" counts 1 "1 2" t.c
streams_are_over "1 2"
