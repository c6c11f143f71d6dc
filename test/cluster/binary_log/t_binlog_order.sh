# With log_bin, InnoDB need not sync at commit. After kill -9 under many writers, the server's own recovery would commit what the
# binary log has and skip earlier transactions, and the write-set log would bring others into the binary log a second time.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/binlog.sh"
NODE_OPTIONS="cluster.managed=no" # no commit may sync InnoDB
needs_patches "binary log that is ahead of InnoDB"
test_begin
NODE_CNF=$BINLOG_CNF
must cluster_start 3
must keys_table 1 t.k
last_xid() { sql 2 "SHOW BINLOG EVENTS IN '$(sql 2 "SHOW MASTER STATUS" | cut -f 1)'" | sed -n 's/.*xid=\([0-9]*\).*/\1/p' | tail -n 1; }
syncs() { status 2 Innodb_data_fsyncs; }

before=$(syncs)
for _ in $(seq 100); do echo "INSERT INTO t.k VALUES (UUID());"; done | must client 2
expect "100 commits cost InnoDB few syncs" [ $(($(syncs) - before)) -lt 50 ]
expect_same "the setting stays" 0 "$(sql 2 "SELECT @@innodb_flush_log_at_trx_commit")"
expect_same "an Xid is the seqno plus 10^18" $((10 ** 18 + $(status 2 wsrep_last_committed))) "$(last_xid)"
must sql 2 "SET GLOBAL innodb_flush_log_at_trx_commit = 1; INSERT INTO t.k VALUES (UUID())"
expect_same "and the seqno itself once InnoDB syncs" "$(status 2 wsrep_last_committed)" "$(last_xid)"

log_mark 2
for flush in 0 2 0; do
    round=$((${round:-0} + 1))
    must sql 2 "SET GLOBAL innodb_flush_log_at_trx_commit = 0"
    must writers_start "r$round" 6 1 2
    must sql 2 "SET GLOBAL innodb_flush_log_at_trx_commit = 1; DO SLEEP(0.1); SET GLOBAL innodb_flush_log_at_trx_commit = $flush"
    must sql 2 "SET wsrep_on = OFF; CREATE TABLE IF NOT EXISTS t.own (i INT); SET gtid_domain_id = 9; INSERT INTO t.own VALUES (1)"
    sleep 1.$((3 * round)) # InnoDB writes its log once a second: each kill comes at another moment of that
    node_kill 2
    writers_stop
    [ $round != 2 ] || must rm "$(node_dir 2)/started" # the provider recovers the position, and not galera_recovery
    must node_start 2
    expect "kill $round: nothing acknowledged is lost" writers_lost_nothing 2
    binlogs_are_right "kill $round" 1 2
done
expect "the binary log was ahead of the database" log_adds 2 "are applied without being logged again"
expect "no SST was needed" eval "! log_adds 2 'SST received:'"
must node_stop 2
expect "a clean stop leaves no mark" test ! -e "$(node_dir 2)/data/lockstep-binlog.dat"
