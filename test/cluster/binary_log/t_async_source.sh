# A node that follows an asynchronous source applies each transaction once after kill -9, and resumes by itself. By file position it
# stays stopped, and the advice of its error continues at the right place. The source, node3, is no member.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/async_source.sh"
test_begin
# A node without patches corrects its position only once it is Synced.
restart() { log_mark 1 && node_start 1 "$@" && { [ "${PATCHES:-}" != no ] || wait_until 30 log_adds 1 "gtid_slave_pos is corrected"; }; }
must cluster_start 2
must source_start 3
must source_follow slave_pos

must sql 3 "CREATE TABLE t.copy (PRIMARY KEY (id)) SELECT * FROM t.n"
[ "${PATCHES:-}" = no ] || expect "the position passes a CREATE TABLE ... SELECT" source_caught_up
must sql 3 "CREATE TABLE t.later (id INT PRIMARY KEY); TRUNCATE t.copy"
must source_caught_up
expect_same "and later DDL is executed" "0 0" "$(sql 2 "SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM t.copy; SELECT COUNT(*) FROM t.later" | xargs)"

must sql 1 "STOP SLAVE SQL_THREAD; SET GLOBAL slave_parallel_threads = 4"
must sql 3 "SET binlog_format = ROW; CREATE TABLE t.keyless SELECT * FROM t.n"
must source_count 3
must sql 1 "START SLAVE"
expect "a parallel worker stops before the rows of one" wait_until 30 replica_says "Slave_SQL_Running: No"
must sql 1 "$(replica_status | sed -n "s/.*Last_SQL_Error: .*could apply the rows.* Run: \([^']*\)'\?.*/\1/p")"
each_is_applied_once "with its advice" 1 2
expect_same "  and those rows too" 1 "$(sql 2 "SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM t.keyless")"

must crash_between_logs
must restart
each_is_applied_once "by GTID" 1 2

must sql 1 "STOP SLAVE; CHANGE MASTER TO MASTER_USE_GTID=no; START SLAVE"
must crash_between_logs
must restart --read-only
expect "by file position it does not start" wait_until 30 log_says 1 "does not start, because it could apply transactions twice: .*MASTER_USE_GTID=slave_pos"
expect "and is stopped" replica_says "Slave_SQL_Running: No"
must sql 1 "$(sed -n 's/.*does not start, because.* Then run: //p' "$(node_log 1)")"
each_is_applied_once "with the advice" 1 2

must sql 1 "STOP SLAVE; CHANGE MASTER TO MASTER_USE_GTID=no; START SLAVE"
must crash_between_logs
must restart
[ "${PATCHES:-}" != no ] || must wait_until 30 log_adds 1 "does not start, because"
must sql 1 "START SLAVE"
expect "started against the advice, it stops at that transaction" wait_until 30 log_says 1 "has the source's transactions up to"
must wait_until 30 replica_says "Slave_SQL_Running: No"
gtid=$(sed -n 's/.*source is refused: .* up to \([0-9-]*\) already.*/\1/p' "$(node_log 1)")
must sql 1 "STOP SLAVE; SET GLOBAL gtid_slave_pos = '$gtid'; CHANGE MASTER TO MASTER_USE_GTID=slave_pos; START SLAVE"
each_is_applied_once "against the advice" 1 2
