# With sync_binlog=1 and without InnoDB's syncs, every binary log has each transaction once and under one GTID after power cuts.
# A replica that follows by file and offset goes on. So it is after a second cut during the recovery, and after a bootstrap.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/binlog.sh"
NODE_OPTIONS="cluster.managed=no" # no commit may sync InnoDB
test_begin
NODE_CNF="$BINLOG_CNF
sync-binlog=1
max-binlog-size=64K
innodb-flush-log-at-timeout=3"
must cluster_start_on_disks 3 700
must sql 1 "CREATE USER replica; GRANT REPLICATION SLAVE ON *.* TO replica"
must keys_table 1 t.k

must node_prepare 4
node_launch 4 --wsrep-on=OFF --wsrep-provider=none --skip-log-bin --server-id=44 --replicate-do-table=t.k
answers() { sql 4 "DO 0" 2>/dev/null; }
must wait_until 60 answers
must keys_table 4 t.k
read -r file offset _ < <(sql 1 "SHOW MASTER STATUS")
must sql 4 "CHANGE MASTER TO MASTER_HOST='$(node_host 1)', MASTER_PORT=$(node_port 1), MASTER_USER='replica', MASTER_USE_GTID=no,
    MASTER_LOG_FILE='$file', MASTER_LOG_POS=$offset, MASTER_CONNECT_RETRY=1, MASTER_SSL=0, MASTER_SSL_VERIFY_SERVER_CERT=0"
must sql 4 "START SLAVE"
replica_is_equal() { [ "$(sql 4 "SELECT k FROM t.k ORDER BY k")" = "$(sql 1 "SELECT k FROM t.k ORDER BY k")" ]; }

# cut_power NAME NODE...: a power cut of these nodes under load on all.
cut_power() {
    must writers_start "$1" 3 1 2 3
    shift
    must power_cut "$@"
    must sql 4 "STOP SLAVE IO_THREAD" # a source that is not ready yet refuses half of its login
    writers_stop
    log_mark 1 2 3
}
start_all() {
    for i in 3 1 2; do node_launch $i; done
    for i in 1 2 3; do must node_wait $i 120; done
}
check() {
    must sql 4 "START SLAVE"
    for i in 1 2 3; do must sql $i "INSERT INTO t.k VALUES (UUID())"; done
    expect "$1: nothing acknowledged is lost" writers_lost_nothing 1
    binlogs_are_right "$1" 1 2 3
    expect "$1: the replica has the same rows" wait_until 30 replica_is_equal
}
was_ahead() { log_adds "$1" "are applied without being logged again"; }

cut_power all 1 2 3
start_all
check "all nodes"
expect "a binary log was ahead of its database" eval "was_ahead 1 || was_ahead 2 || was_ahead 3"

# From here on InnoDB syncs nothing by itself, so each cut takes all of the load from it.
must flush_rarely 1
must sql 1 "SET wsrep_trx_fragment_size = 2, wsrep_trx_fragment_unit = 'rows'; INSERT INTO t.k SELECT CONCAT('stream', seq) FROM t.seq_1_to_9"
must sql 1 "CREATE TABLE t.selected (PRIMARY KEY (seq)) SELECT seq FROM t.seq_1_to_3"
must sql 2 "SET wsrep_trx_fragment_size = 2, wsrep_trx_fragment_unit = 'rows'; INSERT INTO t.k SELECT CONCAT('remote', seq) FROM t.seq_1_to_9"
must sql 1 "INSERT INTO t.k SELECT CONCAT('many', seq) FROM t.seq_1_to_20000"
cut_power twice 1
node_launch 1
must wait_until 120 was_ahead 1
must power_cut 1
must node_start 1
must sql 2 "SET wsrep_trx_fragment_size = 1, wsrep_trx_fragment_unit = 'rows'; INSERT INTO t.k SELECT CONCAT('later', seq) FROM t.seq_1_to_20"
check "a second cut during the recovery"
expect "CREATE TABLE ... SELECT is whole" tables_equal "1 2 3" t.selected

# A server that bootstraps would number its GTIDs on from the end of its binary log.
must node_stop 3
must node_stop 2
must writers_start alone 3 1
must power_cut 1
must sql 4 "STOP SLAVE IO_THREAD"
writers_stop
log_mark 1
must node_start 1 --wsrep-new-cluster
expect "the bootstrap node's binary log was ahead" was_ahead 1
must node_start 2
must node_start 3
check "a bootstrap"
expect "no transaction counts as lost" eval "! any_log_says 'that the cluster has lost'"
