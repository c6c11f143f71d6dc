# At innodb_flush_log_at_trx_commit=1 with commit.tag_xids, InnoDB prepares nothing. Power cuts lose no commit and log none twice, also beside
# conflicts, streams and unreplicated writes, and while the setting changes. BESIDE names some rounds.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/binlog.sh"
NODE_OPTIONS="commit.tag_xids=yes;"
test_begin
NODE_CNF="$BINLOG_CNF
sync-binlog=1
innodb-flush-log-at-trx-commit=1"
must cluster_start_on_disks 3 700
must sql 1 "CREATE DATABASE t; CREATE TABLE t.hot (i INT PRIMARY KEY, n INT); INSERT INTO t.hot VALUES (1, 0)"
must keys_table 1 t.k t.own

# repeat NODE STATEMENT: until that server is gone.
repeat() {
    local server
    server=$(node_pid "$1")
    while pid_alive "$server"; do
        yes "$2;" | head -n 50 | client "$1" --force --skip-reconnect >/dev/null 2>&1
    done &
}
plain() { :; }
conflicts() { for i in 1 2; do repeat "$i" "UPDATE t.hot SET n = n + 1"; done; }
streams() { repeat 1 "SET wsrep_trx_fragment_size = 1; INSERT INTO t.k VALUES (UUID()), (UUID()); DO SLEEP(0.05)"; }
changes() { repeat 1 "SET GLOBAL innodb_flush_log_at_trx_commit = 4 - @@innodb_flush_log_at_trx_commit; DO SLEEP(0.03)"; }

log_mark 1 2 3
for beside in ${BESIDE:-plain conflicts streams changes}; do
    "$beside"
    must writers_start "$beside" 2 1 2
    must sql 2 "SET wsrep_on = OFF, gtid_domain_id = 9; INSERT INTO t.own VALUES ('$beside')"
    must power_cut 1 2 3
    writers_stop
    for i in 1 2 3; do node_launch "$i"; done
    for i in 1 2 3; do must node_wait "$i" 120; done
    expect "$beside: nothing acknowledged is lost" writers_lost_nothing 1
    expect_same "$beside: nor the unreplicated row" 1 "$(sql 2 "SELECT COUNT(*) FROM t.own WHERE k = '$beside'")"
    expect "$beside: the hot row is equal" tables_equal "1 2 3" t.hot
    binlogs_are_right "$beside" 1 2 3
done
expect "a binary log was ahead of its database" log_adds 3 "are applied without being logged again"
expect "no node has needed an SST" eval "! log_adds 1 'SST received:' && ! log_adds 2 'SST received:' && ! log_adds 3 'SST received:'"
