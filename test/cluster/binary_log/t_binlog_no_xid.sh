# Write-sets that change only a sequence or a MyISAM table have no Xid in the binary log, and do not move InnoDB's position. If they are
# the last before kill -9, they keep their GTIDs, which gtid_strict_mode checks, and are logged once.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/binlog.sh"
NODE_OPTIONS="cluster.managed=no" # no commit may sync InnoDB
without_switch
other_engines keep
test_begin
NODE_CNF="$BINLOG_CNF
wsrep-mode=REPLICATE_MYISAM"
must cluster_start 3
must flush_rarely 1 2
must keys_table 1 t.k
must sql 1 "CREATE SEQUENCE t.s NOCACHE INCREMENT BY 0 ENGINE=InnoDB; CREATE TABLE t.m (a INT) ENGINE=MyISAM"
gtids() {
    sql "$1" "SET wsrep_sync_wait = 15; SELECT 1 FROM t.k LIMIT 0; SHOW BINARY LOGS" | cut -f 1 |
        while read -r file; do sql "$1" "SHOW BINLOG EVENTS IN '$file'"; done | sed -n 's/.*GTID 7-1-\([0-9]*\).*/\1/p' |
        awk -v from="$first" '$1 > from' | paste -sd ' '
}
first=$(sql 1 "SELECT @@gtid_binlog_pos" | sed 's/.*\b7-1-\([0-9]*\).*/\1/')

# crash_after WHAT STATEMENTS: the writer is killed, and then an applying node.
crash_after() {
    must sql 1 "INSERT INTO t.k VALUES (UUID()); $2" >/dev/null
    must tables_equal "1 2" t.k
    log_mark 1 2
    node_kill 1
    must node_start 1
    must sql 1 "INSERT INTO t.k VALUES (UUID()); ${2//t.e/t.f}" >/dev/null
    must tables_equal "1 2" t.k
    node_kill 2
    must node_start 2
    must sql 1 "INSERT INTO t.k VALUES (UUID()); SELECT NEXTVAL(t.s)" >/dev/null
    expect "$1: no SST" eval "! log_adds 1 'SST received:' && ! log_adds 2 'SST received:'"
    for i in 1 2; do expect_same "$1: node$i has logged each GTID once" "$(gtids 3)" "$(gtids $i)"; done
}
crash_after "a sequence" "SELECT NEXTVAL(t.s); SELECT NEXTVAL(t.s); SELECT NEXTVAL(t.s)"
crash_after MyISAM "INSERT INTO t.m VALUES (1); SELECT NEXTVAL(t.s); INSERT INTO t.m VALUES (2)"
crash_after "no selected row" "CREATE TABLE t.e1 (a INT PRIMARY KEY) SELECT 1 a FROM DUAL WHERE 0"
crash_after "rows selected into MyISAM" "CREATE TABLE t.e2 ENGINE=MyISAM SELECT 1 a"
binlogs_are_right "in the end" 1 2 3
