# shellcheck shell=bash
# A plain server as the asynchronous source of node1. Its transactions count, so none can be repeated or left out unnoticed.

# source_start NODE: it has the table t.n, and logs statements, as by default.
source_start() {
    SOURCE=$1
    node_prepare "$SOURCE" || return 1
    node_launch "$SOURCE" --wsrep-on=OFF --wsrep-provider=none --log-bin=bin --binlog-format=MIXED --server-id=33 --wsrep-gtid-mode=OFF --gtid-domain-id=3
    wait_until 60 sql "$SOURCE" "DO 0" 2>/dev/null &&
        sql "$SOURCE" "SET sql_log_bin = 0; CREATE USER replica; GRANT REPLICATION SLAVE ON *.* TO replica" &&
        sql "$SOURCE" "CREATE DATABASE t; CREATE TABLE t.n (id INT PRIMARY KEY, n INT); INSERT INTO t.n VALUES (1, 0)"
}

# source_follow MASTER_USE_GTID [CONNECTION]
source_follow() {
    sql 1 "CHANGE MASTER '${2:-}' TO MASTER_HOST='$(node_host "$SOURCE")', MASTER_PORT=$(node_port "$SOURCE"), MASTER_USER='replica', MASTER_USE_GTID=$1,
        MASTER_CONNECT_RETRY=1, MASTER_SSL=0, MASTER_SSL_VERIFY_SERVER_CERT=0; START SLAVE '${2:-}'"
}

source_count() { yes "UPDATE t.n SET n = n + 1;" | head -n "$1" | client "$SOURCE"; }
count_of() { sql "$1" "SET wsrep_sync_wait = 1; SELECT n FROM t.n WHERE id = 1" 2>/dev/null; }
has_counted_past() { [ "$(count_of 1)" -ge "$1" ] 2>/dev/null; }
replica_status() { client 1 --column-names -e 'SHOW ALL SLAVES STATUS\G'; }
replica_says() { replica_status | grep -Eq "$1"; }

source_caught_up() {
    [ "$(sql 1 "SELECT MASTER_GTID_WAIT('$(sql "$SOURCE" "SELECT @@gtid_binlog_pos")', 60)")" = 0 ] && return 0
    replica_status | grep -E 'Error:|Running:|Gtid'
    return 1
}

# each_is_applied_once WHEN NODE...
each_is_applied_once() {
    local i
    expect "$1: node1 catches up" source_caught_up
    for i in "${@:2}"; do expect_same "$1: node$i has each transaction once" "$(count_of "$SOURCE")" "$(count_of "$i")"; done
}

# crash_between_logs: kills node1 when the cluster has a transaction of the source that its InnoDB lacks. A commit of node2 is ordered before
# that one, and waits on node1 for a table lock.
crash_between_logs() {
    local before
    source_caught_up && sql 2 "CREATE TABLE IF NOT EXISTS t.held (id INT AUTO_INCREMENT PRIMARY KEY)" && before=$(count_of 1) || return 1
    hold_table && sql 2 "INSERT INTO t.held VALUES ()" && source_count 3 && wait_until 30 node2_has $((before + 1)) || return 1
    node_kill 1
}

# hold_table: a session of node1 locks t.held until release_table.
hold_table() {
    sql 1 "LOCK TABLES t.held WRITE; SELECT SLEEP(600)" >/dev/null 2>&1 &
    wait_until 30 has_process "SELECT SLEEP"
}
release_table() { sql 1 "KILL $(sql 1 "SELECT id FROM information_schema.PROCESSLIST WHERE info LIKE 'SELECT SLEEP%'")"; }
has_process() { sql 1 "SHOW PROCESSLIST" | grep -q "$1"; }
node2_has() { [ "$(sql 2 "SELECT n FROM t.n WHERE id = 1")" = "$1" ]; }
