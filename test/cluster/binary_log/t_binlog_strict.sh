# gtid_strict_mode stops no member: neither at a replayed CREATE TABLE ... SELECT, nor when an unreplicated write has taken the
# cluster's next GTID. A replay logs nothing if its session has sql_log_bin=0. A clean restart after a sequence's write-set reports nothing.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/binlog.sh"
. "$(dirname "$0")/../../scripts/lib/session.sh"
without_switch
other_engines keep
test_begin
NODE_CNF=$BINLOG_CNF
must with_plugin
must cluster_start 2
must keys_table 1 t.k t.own
must sql 1 "CREATE TABLE t.gate (id SERIAL); CREATE TABLE t.r (id INT PRIMARY KEY, v INT); INSERT INTO t.r VALUES (1, 0), (2, 0);
    CREATE TABLE t.m (a INT) ENGINE=MyISAM; CREATE SEQUENCE t.s NOCACHE INCREMENT BY 0 ENGINE=InnoDB; INSERT INTO t.k VALUES ('first')"
must tables_equal "1 2" t.k
for name in gate victim; do must session_open $name 1; done
must is_silent session victim "SET wsrep_sync_wait = 0"
is_past() { [ "$(status 1 lockstep_ordered_seqno)" -gt "$1" ]; }

# replay STATEMENT: it has only locked a row that an earlier write-set of node2 changes.
replay() {
    local seqno replays
    replays=$(status 1 wsrep_local_replays)
    must is_silent session gate "LOCK TABLES t.gate WRITE"
    must sql 2 "BEGIN; INSERT INTO t.gate VALUES (); UPDATE t.r SET v = v + 1 WHERE id = 1; COMMIT"
    seqno=$(status 2 wsrep_last_committed)
    session_send victim "$1"
    must wait_until 30 is_past "$seqno"
    must is_silent session gate "UNLOCK TABLES"
    expect_silent "$1: it succeeds" session_answer victim
    must node_alive 1
    expect_same "  by a replay" $((replays + 1)) "$(status 1 wsrep_local_replays)"
}
groups() { # the cluster's GTIDs and the types of their events
    sql "$1" "SET wsrep_sync_wait = 15; SELECT 1 FROM t.k LIMIT 0; SHOW BINLOG EVENTS IN '$(sql "$1" "SHOW MASTER STATUS" | cut -f 1)'" |
        awk -F '\t' '$3 == "Gtid" { print $6 } $3 ~ /^(Query|Xid|Write_rows)/ { print $3 }'
}
is_strict() { [ "$(sql "$1" "SELECT @@gtid_strict_mode")" = 1 ]; }

for i in 1 2; do must sql "$i" "FLUSH LOCAL BINARY LOGS"; done
replay "CREATE TABLE t.copy (PRIMARY KEY (id)) SELECT id FROM t.r"
replay "CREATE TABLE t.none (PRIMARY KEY (id)) SELECT id FROM t.r WHERE v < 0"
must is_silent session victim "INSERT INTO t.k VALUES ('next')"
expect "the tables are equal" tables_equal "1 2" t.copy t.none t.k
expect_same "the origin has logged them as the applier has" "$(groups 2)" "$(groups 1)"
expect "gtid_strict_mode is still on" is_strict 1
expect "and the replicas need no check" replicas_are_sound 1

must is_silent session victim "SET sql_log_bin = 0"
replay "INSERT INTO t.k SELECT CONCAT('unlogged', id) FROM t.r"
expect_same "its rows are not logged" 0 "$(binlog_rows 1 | grep -c ^unlogged)"

must is_silent session victim "SET sql_log_bin = 1; DO NEXTVAL(t.s)"
must sql 2 "SET wsrep_sync_wait = 15; SELECT 1 FROM t.k LIMIT 0"
must node_stop 2
must node_start 2
expect "a clean restart after a sequence's write-set keeps gtid_strict_mode" is_strict 2
expect "  and its replicas need no check" replicas_are_sound 2

# collides WRITER UNREPLICATED REPLICATED: node1 takes a GTID of the cluster's domain.
collides() {
    must sql 1 "SET wsrep_sync_wait = 15; SELECT 1 FROM t.k LIMIT 0; SET wsrep_on = OFF, gtid_domain_id = 7; $2"
    expect "$3 on node$1 succeeds after $2" sql "$1" "$3"
    must sql 2 "INSERT INTO t.k VALUES (UUID())"
    must tables_equal "1 2" t.k
    expect "  node1 reports it" grep -q "gtid_strict_mode is now OFF" <(status 1 lockstep_check_replicas)
    must end_report 1
    must sql 1 "SET GLOBAL gtid_strict_mode = ON"
}
must sql 2 "INSERT INTO t.k VALUES (UUID())"
collides 2 "INSERT INTO t.own VALUES ('a')" "INSERT INTO t.k VALUES (UUID())"
for writer in 1 2; do
    collides $writer "INSERT INTO t.m VALUES (1)" "INSERT INTO t.k VALUES (UUID())"
    collides $writer "INSERT INTO t.m VALUES (1)" "CREATE TABLE t.new$writer (id SERIAL)"
    collides $writer "INSERT INTO t.m VALUES (1)" "DO NEXTVAL(t.s)"
done
expect "node2 is still strict" is_strict 2
expect_same "both have the same last GTID" "$(sql 2 "SELECT @@gtid_binlog_pos" | grep -o '\b7-[-0-9]*')" \
    "$(sql 1 "SELECT @@gtid_binlog_pos" | grep -o '\b7-[-0-9]*')"
