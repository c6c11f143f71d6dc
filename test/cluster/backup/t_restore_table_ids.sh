# Each node has table ids of its own, and NEXTVAL() leaves a table map without rows at the end of its write-set. No table map reaches
# the next transaction in a restore or an export.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
test_begin
without_switch # with it, NEXTVAL() sends a write-set of its own
must cluster_start 2
must sql 1 "CREATE DATABASE t; USE t; CREATE SEQUENCE s INCREMENT BY 0 ENGINE=InnoDB;
    CREATE TABLE a (id BIGINT PRIMARY KEY, v TEXT); CREATE TABLE b LIKE a"
must backs_up 0 1

# exports ARG...: into $LS_WORK/events, as mariadb-binlog prints it.
exports() {
    rm -f "$LS_WORK/binlog"
    exits_with 0 connected 2 log export "$LS_WORK/binlog" "$@" && mariadb-binlog --no-defaults "$LS_WORK/binlog" >"$LS_WORK/events"
}
id_of() { sed -n "s/.*Table_map: .t...$1. mapped to number \([0-9]*\).*/\1/p" "$LS_WORK/events" | tail -n 1; }
# reopen NODE TABLE TIMES: each time the table gets the node's next id.
reopen() { for _ in $(seq "$3"); do echo "FLUSH LOCAL TABLES t.$2; SELECT 1 FROM t.$2 LIMIT 0;"; done | client "$1"; }
rows() { sql "$1" "SET wsrep_sync_wait=15; SELECT 'a', id, CRC32(v) FROM t.a UNION ALL SELECT 'b', id, CRC32(v) FROM t.b ORDER BY 1, 2"; }
statements_are_whole() {
    awk '/\tTable_map: / { open = seen = 1 } /STMT_END_F/ { open = 0 } /\t(Xid|Query)/ && open { exit } END { exit open || !seen }' "$LS_WORK/events"
}
# write SQL: on node1, and then a row of t.b on node2.
write() { sql 1 "USE t; $1" && sql 2 "SET wsrep_sync_wait=15; INSERT INTO t.b SELECT COUNT(*), '' FROM t.b"; }
insert="INSERT INTO a VALUES (NEXTVAL(s), '')"

from=$(($(status 1 wsrep_last_committed) + 1))
must reopen 1 s 1000
must write "$insert"
must reopen 2 b 1
must write "$insert"
must exports --seqno "$from-"
must reopen 2 b $(($(id_of s) - $(id_of b)))
must write "$insert"
must write "BEGIN; $insert; SAVEPOINT p; $insert; ROLLBACK TO p; $insert; COMMIT"
must write "INSERT INTO a SELECT NEXTVAL(s), REPEAT('x', 9000) FROM seq_1_to_150"
must exports --seqno "$from-"
expect_same "two tables have one id" "$(id_of s)" "$(id_of b)"
must write "SET wsrep_trx_fragment_size=20000; INSERT INTO a SELECT -CAST(seq AS INT), REPEAT('x', 9000) FROM seq_1_to_10"
must write "$insert; DROP SEQUENCE s"
must archive_all 2
rows 2 >"$LS_WORK/rows"

restored_equals() { restores_to 0 3 --to latest && node_start 3 --wsrep-new-cluster && rows 3 | diff "$LS_WORK/rows" -; }
expect "a restore has all rows" restored_equals
must exports --seqno "$from-"
expect "an export has whole statements" statements_are_whole
must sql 2 "TRUNCATE t.a; TRUNCATE t.b; CREATE SEQUENCE t.s INCREMENT BY 0 ENGINE=InnoDB"
expect "which replays" replay_on 2 <"$LS_WORK/events"
expect "to the same rows" cmp "$LS_WORK/rows" <(rows 2)
