# At innodb_flush_log_at_trx_commit=1, log_bin adds no sync, and each replicated Xid is the seqno. After kill -9 the binary log has each
# row once, because no query id is taken for a seqno.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/binlog.sh"
needs_patches "single sync"
test_begin
NODE_CNF="$BINLOG_CNF
innodb-flush-log-at-trx-commit=1"
must with_plugin
must cluster_start 3
must keys_table 1 t.k t.own
must sql 1 "CREATE TABLE t.doc (FTS_DOC_ID SERIAL, w TEXT)"
insert="INSERT INTO t.k VALUES (UUID())"

syncs() { echo $(($(status "$1" Innodb_data_fsyncs) - $(status "$1" lockstep_managed_syncs))); }
is_spared() {
    local origin applier
    origin=$(syncs 1) applier=$(syncs 2)
    yes "$insert;" | head -n 60 | client 1 && (($(syncs 1) - origin < 20 && $(syncs 2) - applier < 20))
}
expect "commits do without InnoDB's sync" wait_until 20 is_spared

has_seqno() {
    local i
    sql 1 "$1" && sql 2 "SET wsrep_sync_wait = 1; SELECT 1 FROM t.k LIMIT 0" || return 1
    for i in 1 2; do [ "$(binlog_xids "$i" | tail -n 1)" = "$(status 1 wsrep_last_committed)" ] || return 1; done
}
expect "the Xid is the seqno" has_seqno "$insert"
expect "  also of a write that is always synced" has_seqno "INSERT INTO t.doc (w) VALUES ('apple')"
expect "  of a stream" has_seqno "SET wsrep_trx_fragment_size = 1; INSERT INTO t.k VALUES (UUID()), (UUID())"
expect "  of CREATE TABLE ... SELECT" has_seqno "CREATE TABLE t.selected (PRIMARY KEY (a)) SELECT 1 a"
expect "  and of the first commit after a change of the setting" has_seqno \
    "SET GLOBAL innodb_flush_log_at_trx_commit = 0; $insert; SET GLOBAL innodb_flush_log_at_trx_commit = 1; $insert"

# crash_after STATEMENTS: node2 is killed as soon as it has answered, so that InnoDB rarely has written its redo log.
crash_after() {
    log_mark 2
    printf '%s;\nsystem kill -9 %s\n' "$1" "$(node_pid 2)" | client 2
    node_kill 2
}
# crash_ahead STATEMENTS: node2 ends with a row of node1. Its own commits would not do, because an origin syncs InnoDB whenever
# another member's log is late.
crash_ahead() {
    must sql 2 "$1"
    must sql 1 "$insert"
    crash_after "SET wsrep_sync_wait = 1; SELECT 1 FROM t.k LIMIT 0"
}
# until_ahead SCENARIO: InnoDB's timer can come before a kill, and the fast path needs that timer. Each round is checked.
until_ahead() {
    local round ahead="are applied without being logged again"
    for round in {1..6}; do
        "$1"
        ! log_adds 2 "$ahead" || break
    done
    expect "  the binary log was ahead of the database, in round $round" log_adds 2 "$ahead"
}
# Query ids must be ahead of the seqnos to do harm.
many_queries=$(printf 'DO 0; %.0s' {1..1000})
unreplicated="SET wsrep_on = OFF, gtid_domain_id = 9"
comes_back() {
    must sql 1 "$insert"
    must node_start 2
    must sql 2 "$insert"
    binlogs_are_right "$1" 1 2
    expect "$1: no SST, and no warning" eval "! log_adds 2 'SST received:' && ! log_adds 2 'that the cluster has lost'"
}

replicated_commits() {
    crash_ahead "$insert; $insert; $insert"
    comes_back "replicated commits"
}
until_ahead replicated_commits

crash_after "$insert; $many_queries $unreplicated; BEGIN; INSERT INTO t.own VALUES ('a'); COMMIT; INSERT INTO t.own VALUES ('b')"
comes_back "unreplicated commits"
own_rows() { sql 2 "SELECT GROUP_CONCAT(k ORDER BY k SEPARATOR '') FROM t.own"; }
expect_same "the server's recovery has committed them" ab "$(own_rows)"

must mkdir -m 755 "$LS_WORK/bin"
must "$LS_ROOT/test/cluster/programs/other_server.py" "$(command -v mariadbd)" "$LS_WORK/bin/mariadbd" idle thd_get_xid
without_provider() {
    [ "$round" = 1 ] || { must node_stop 2 && must node_start 2; } # the other server syncs each commit
    crash_ahead "$insert; FLUSH LOCAL BINARY LOGS; $insert; $insert"
    node_launch 2 --wsrep-on=OFF --wsrep-provider=none
    must wait_until 60 sql 2 "DO 0" 2>/dev/null
    must sql 2 "$many_queries SET gtid_domain_id = 9; REPLACE INTO t.own VALUES ('c'); FLUSH BINARY LOGS; REPLACE INTO t.own VALUES ('d')"
    must node_stop 2
    PATH=$LS_WORK/bin:$PATH comes_back "a start without the provider"
}
until_ahead without_provider

crash_after "$many_queries $unreplicated; INSERT INTO t.own VALUES ('e')"
comes_back "a server that hides a transaction's Xid"
expect_same "  has synced that commit" abcde "$(own_rows)"
