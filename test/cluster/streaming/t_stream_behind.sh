# shellcheck shell=bash
# A node comes back to find that a stream was committed, and its origin has left since. The server must not be shown
# today's members first: it would roll the stream back and skip the commit. The node's log has no view any more.
# shellcheck source=test/cluster/lib/streams.sh
. "$(dirname "$0")/lib/streams.sh"
test_begin
must with_plugin
must cluster_start 3
must streams_table
must sql 1 "CREATE TABLE t.filler (i INT AUTO_INCREMENT PRIMARY KEY, b LONGBLOB)"
last_view=$(status 3 wsrep_last_committed)
has_purged() {
    sql 1 "INSERT INTO t.filler (b) VALUES ('x')" && [ "$(status 3 lockstep_log_first_seqno)" -gt "$last_view" ]
}
for i in $(seq 24); do must sql 1 "REPLACE INTO t.filler VALUES (-1, REPEAT(CHAR(64 + $i), 3000000))"; done
must wait_until 120 has_purged

must stream_open leaves 2
must wait_until 10 has_fragments 3 3
must sql 3 "FLUSH ENGINE LOGS"
must session_open holder 3
must answers holder "FLUSH TABLES WITH READ LOCK" # what follows stays unapplied, and no view comes first
must sql 1 "INSERT INTO t.s (trx, n) VALUES ('plain', 1)"
must stream_finish leaves
must answers leaves COMMIT
node_kill 3
must cluster_wait_size 2 1
must node_stop 2
log_mark 3
must node_start 3
expect "by IST" came_back_by_ist 3
expect "it has all rows of the stream" has_rows leaves 5 "1 3"
streams_are_over "1 3"
