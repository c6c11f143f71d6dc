# A node that follows an asynchronous source applies each transaction once after a replay, and after crashes under load, also with parallel workers:
# without a binary log, with one, and with wsrep_gtid_mode. After an SST without that mode it stays stopped. The source, node3, is no member.
# CREATE TABLE ... SELECT reaches all nodes in both formats, and so does later DDL.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/async_source.sh"
profile_without binlog "the test adds its settings one by one"
test_begin
NODE_CNF=$'slave-parallel-threads=4\nrelay-log=relay\nserver-id=1\nwsrep-sst-method=rsync'
must cluster_start 2
must source_start 3
must source_follow slave_pos "it s named"

# copies WHEN
copies() {
    local format i
    local state="SHOW TABLES FROM c; SELECT * FROM c.full; SELECT COUNT(*) FROM c.none; SELECT COUNT(*) FROM c.emptied"
    for format in ROW STATEMENT; do
        must sql 3 "SET binlog_format = $format; CREATE DATABASE c; CREATE TABLE c.full (PRIMARY KEY (id)) SELECT * FROM t.n"
        must source_caught_up
        must sql 3 "SET binlog_format = $format; CREATE TABLE c.none (PRIMARY KEY (id)) SELECT * FROM t.n WHERE id < 0;
            CREATE TABLE c.emptied (PRIMARY KEY (id)) SELECT * FROM t.n; TRUNCATE c.emptied; CREATE TABLE c.later (id INT PRIMARY KEY)"
        must source_caught_up
        for i in 1 2; do
            expect_same "$1: node$i has the copies in format $format, and later DDL" "$(sql 3 "$state")" "$(sql $i "SET wsrep_sync_wait = 15; $state")"
        done
        must sql 3 "DROP DATABASE c"
    done
    must source_caught_up
}

# The source's transaction waits for the commit order, and holds a gap that the earlier commit of node2 needs.
must sql 3 "CREATE TABLE t.held (id INT AUTO_INCREMENT PRIMARY KEY); CREATE TABLE t.gap (id INT PRIMARY KEY)"
must source_caught_up
must hold_table
must sql 2 "BEGIN; INSERT INTO t.held VALUES (); INSERT INTO t.gap VALUES (5); COMMIT"
must sql 3 "BEGIN; DELETE FROM t.gap WHERE id > 0; UPDATE t.n SET n = n + 1; COMMIT"
must wait_until 30 node2_has 1
must release_table
must source_caught_up
expect_same "it is replayed" 1 "$(status 1 wsrep_local_replays)"
node_kill 1
must node_start 1
must source_count 1
each_is_applied_once "after a replay" 1 2

# Without a binary log, a later transaction runs first, and has the row that the earlier one needs.
must hold_table
must sql 3 "BEGIN; INSERT INTO t.held VALUES (100); UPDATE t.n SET n = n * 2; COMMIT; UPDATE t.n SET n = n + 1"
must wait_until 30 has_process "Slave_worker.*prior"
must release_table
expect "a conflict of workers stops replication" wait_until 30 replica_says "Slave_SQL_Running: No"
must sql 1 "$(sed -n 's/.*A parallel worker of the .* or run: //p' "$(node_log 1)" | head -n 1)"
each_is_applied_once "with the advice" 1 2
printf '[mariadbd]\nslave-parallel-threads=0\n' >>"$(node_dir 1)/my.cnf"

crashes() {
    local round before
    must crash_between_logs
    must node_start 1
    for round in 1 2 3; do
        before=$(count_of 3)
        source_count 300 &
        must wait_until 60 has_counted_past $((before + 30 * round))
        node_kill 1
        wait $!
        must node_start 1
    done
    each_is_applied_once "$1" 1 2
}
restart_with() {
    must node_stop 2
    must node_stop 1
    for i in 1 2; do printf '[mariadbd]\n%s\n' "$1" >>"$(node_dir $i)/my.cnf"; done
    must node_start 1 --wsrep-new-cluster
    must node_start 2
}
sst() {
    must node_stop 1
    must rm "$(node_dir 1)/data/grastate.dat"
    log_mark 1
    must node_start 1
}
copies "without a binary log"
crashes "without a binary log"
restart_with $'log-bin=bin\nlog-slave-updates\nslave-parallel-threads=4'
crashes "with one"

sst
expect "after an SST it does not start" wait_until 30 log_adds 1 "does not start, because .* its position is unknown"
must node_stop 1
log_mark 1
must node_start 1
expect "nor after a restart" wait_until 30 log_adds 1 "does not start, because .* its position is unknown"
must sql 1 "SET GLOBAL gtid_slave_pos = '$(sql 3 "SELECT @@gtid_binlog_pos")'; START ALL SLAVES"
must source_count 1
each_is_applied_once "with the position set" 1 2
sleep 2 # the node notices that replication runs

restart_with $'wsrep-gtid-mode=ON\nwsrep-gtid-domain-id=7\ngtid-strict-mode=ON'
crashes "with wsrep_gtid_mode"
sst
must source_count 1
each_is_applied_once "after an SST with that mode" 1 2
