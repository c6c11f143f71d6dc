# A crash does not put a transaction with sql_log_bin=0 into its node's binary log.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/binlog.sh"
test_begin
NODE_CNF="$BINLOG_CNF
sync-binlog=1
innodb-stats-auto-recalc=OFF"
must cluster_start 1
must keys_table 1 t.k

for flush in 1 0 3; do
    printf '%s;\nsystem kill -9 %s\n' "SET GLOBAL innodb_flush_log_at_trx_commit = $flush; INSERT INTO t.k VALUES ('logged$flush');
        SET sql_log_bin = 0; INSERT INTO t.k VALUES ('unlogged$flush')" "$(node_pid 1)" | client 1
    node_kill 1
    must node_start 1
    expect_same "flush $flush: the table has both rows" 2 "$(sql 1 "SELECT COUNT(*) FROM t.k WHERE k LIKE '%logged$flush'")"
    expect_same "  and the binary log has one" "logged$flush" "$(binlog_rows 1 | grep -o "^.*logged$flush")"
done

printf '%s;\nsystem kill -9 %s\n' "SET sql_log_bin = 0, wsrep_trx_fragment_size = 1; INSERT INTO t.k VALUES ('stream1'), ('stream2')" \
    "$(node_pid 1)" | client 1
node_kill 1
must node_start 1
expect_same "the table has a stream's rows" 2 "$(sql 1 "SELECT COUNT(*) FROM t.k WHERE k LIKE 'stream%'")"
expect_same "  and the binary log has none" 0 "$(binlog_rows 1 | grep -c ^stream)"
