# NEXTVAL sends a fragment while it holds its sequence, which an earlier write-set of another node needs. The stream gets error 1213, and
# its node goes on. A stream that only waits for other work commits.
# shellcheck shell=bash source=test/cluster/lib/streams.sh
. "$(dirname "$0")/lib/streams.sh"
THREADS=1
without_switch
test_begin
must with_plugin
must cluster_start 2
must streams_table
must sql 1 "CREATE SEQUENCE t.ids INCREMENT BY 0 NOCACHE ENGINE=InnoDB; CREATE TABLE t.gate (n INT PRIMARY KEY AUTO_INCREMENT)"
must tables_equal "1 2" t.gate
for name in gate stream; do must session_open $name 1; done

is_past() { [ "$(status 1 lockstep_ordered_seqno)" -gt "$1" ]; }

# draws_behind SQL: node2 runs it, and node1 applies it only after the stream has sent a fragment with NEXTVAL.
draws_behind() {
    local seqno
    answers stream BEGIN && answers gate "LOCK TABLES t.gate WRITE" && sql 2 "INSERT INTO t.gate VALUES (); $1" &&
        seqno=$(status 2 lockstep_ordered_seqno) && session_send stream "INSERT INTO t.s (trx, n) VALUES ('stream', NEXTVAL(t.ids))" &&
        wait_until 30 is_past "$seqno" && answers gate "DO SLEEP(1); UNLOCK TABLES"
}
draw="INSERT INTO t.s (trx, n) VALUES ('other', NEXTVAL(t.ids))"

must answers stream "$STREAM_ROWS"
must draws_behind "DO 0"
expect_silent "a stream that meets no other user of the sequence goes on" session_answer stream
must answers stream COMMIT

for other in "$draw" "$STREAM_ROWS; $draw"; do
    must draws_behind "$other"
    must gets_deadlock stream
    must wait_until 30 has_fragments 0 "1 2"
done
expect "the log names the sequence" log_says 1 "Deadlock on sequence t.ids"

# An aborted NEXTVAL leaves its value in the sequence's row, so the next one changes nothing there.
must draws_behind "ALTER TABLE t.s COMMENT 'aborts the stream'"
must gets_deadlock stream
must wait_until 30 has_fragments 0 "1 2"
must draws_behind "$draw"
must gets_deadlock stream

must answers stream "SET wsrep_trx_fragment_unit = 'statements'"
must draws_behind "$draw"
expect_silent "with the advised unit it goes on" session_answer stream
must answers stream COMMIT
expect "both nodes have the stream's commits" has_rows stream 2 "1 2"
expect "and the other node's" has_rows other 4 "1 2"
streams_are_over "1 2"
