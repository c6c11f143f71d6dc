# A node whose next seqno does not finish says what it waits for, and answers 503 if the cause is on that node.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
other_engines keep
test_begin
must with_plugin
must cluster_start 2
for i in 1 2; do must health_start $i; done
must sql 1 "CREATE DATABASE d; CREATE TABLE d.t (i INT PRIMARY KEY); CREATE TABLE d.heap (i INT, c VARCHAR(20))"
must tables_equal "1 2" d.heap
waits() { status "$1" lockstep_apply_wait | grep -qE "$2"; }
health_says() { health_get "$1" "$2" | grep -qE "$3"; }
expect_same "an idle node waits for nothing" " OFF" "$(status 2 lockstep_apply_wait) $(status 2 lockstep_apply_stalled)"

session_open holder 2
id=$(session holder "LOCK TABLES d.t WRITE; SELECT CONNECTION_ID()")
must sql 1 "ALTER TABLE d.t ADD c VARCHAR(20) DEFAULT 'secret'"
wait_text="seqno [0-9]+ has waited for a metadata lock of connection $id for [0-9]+ s.*: ALTER TABLE d.t"
expect "a node that waits for a lock answers 503" wait_until 15 health_is 2 / 503
expect "the status names seqno, connection and statement" waits 2 "^$wait_text$"
expect "so does the health endpoint" health_says 2 /health "stalled: $wait_text"
expect "  with the remedy" health_says 2 /health "KILL it on the waiting node"
expect "and the log" wait_until 5 log_says 2 "is stalled.*$wait_text"
expect_same "none of them has the statement's literals" 0 "$({ health_get 2 /health; cat "$(node_log 2)"; } | grep -c secret)"
expect "the other node stays up" health_is 1 / 200
must sql 2 "KILL $id"
expect "KILL ends the stall" wait_until 10 health_is 2 / 200
expect_same "and the status is empty again" " OFF" "$(status 2 lockstep_apply_wait) $(status 2 lockstep_apply_stalled)"

# A long TOI statement on all nodes alike. For MyISAM tables DML is one, and SLEEP sets its length.
for i in 1 2; do must sql $i "SET GLOBAL wsrep_mode = REPLICATE_MYISAM"; done
must sql 1 "CREATE TABLE d.m (i INT PRIMARY KEY) ENGINE=MyISAM"
sql 1 "INSERT INTO d.m VALUES (SLEEP(10))" &
long=$!
for i in 1 2; do
    expect "node$i says that it executes a long statement" wait_until 15 waits $i "has been running for [789] s: INSERT$"
    expect "and stays up" health_is $i / 200
done
must wait $long

# Rows deleted from a table without an index: the applier scans it once for each row, for minutes.
must sql 1 "INSERT INTO d.heap SELECT seq, 'secret' FROM d.seq_1_to_40000"
must tables_equal "1 2" d.heap
must keys_table 1 t.k
must sql 2 "SET GLOBAL wsrep_provider_options = 'gcs.fc_limit=1;fc.time_limit=PT0S'"
must sql 1 "DELETE FROM d.heap ORDER BY i DESC LIMIT 20000"
load_start a 1 t.k
expect "the log names the table that throttles the cluster" wait_until 15 log_says 2 "triggers flow control.*DELETE on d.heap"
expect "the node that is behind answers 503" wait_until 15 health_is 2 / 503
expect "and says why" waits 2 "other nodes have finished it: DELETE on d.heap$"
expect "the other node stays up" health_is 1 / 200
