# At innodb_flush_log_at_trx_commit=1, InnoDB prepares nothing. Power cuts lose no commit and log none twice, also beside
# conflicts, streams and unreplicated writes, and while the setting changes. node2 tags its Xids, and node1 has an asynchronous replica.
# BESIDE names some rounds.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/binlog.sh"
test_begin
NODE_CNF="$BINLOG_CNF
sync-binlog=1
innodb-flush-log-at-trx-commit=1"
must cluster_start_on_disks 3 700
must sql 1 "CREATE DATABASE t; CREATE TABLE t.hot (i INT PRIMARY KEY, n INT); INSERT INTO t.hot VALUES (1, 0)"
must keys_table 1 t.k t.own
must follower_start 4 1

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
    for i in 1 2; do must sql "$i" "SET wsrep_on = OFF, gtid_domain_id = 9; INSERT INTO t.own VALUES ('$beside')"; done
    must power_cut 1 2 3
    must sql 4 "STOP SLAVE IO_THREAD" # a source that is not ready yet refuses half of its login
    writers_stop
    for i in 1 2 3; do node_launch "$i"; done
    for i in 1 2 3; do must node_wait "$i" 120; done
    expect "$beside: nothing acknowledged is lost" writers_lost_nothing 1
    for i in 1 2; do
        expect_same "$beside: nor node$i's unreplicated row" 1 "$(sql "$i" "SELECT COUNT(*) FROM t.own WHERE k = '$beside'")"
    done
    expect "$beside: the hot row is equal" tables_equal "1 2 3" t.hot
    binlogs_are_right "$beside" 1 2 3
    must sql 4 "START SLAVE"
    expect "$beside: the replica has the same rows" wait_until 30 follower_is_equal 4 1
done
expect "a binary log was ahead of its database" log_adds 3 "are applied without being logged again"
expect "no node has needed an SST" eval "! log_adds 1 'SST received:' && ! log_adds 2 'SST received:' && ! log_adds 3 'SST received:'"
