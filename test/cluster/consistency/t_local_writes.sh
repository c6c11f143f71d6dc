# By default a write that would stay on one node is refused, its error names a way that works, and no script empties a table that it cannot fill.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
# Without patches a MERGE table's part is named, ALTER PROCEDURE is refused, and a start-up setting caps RSU.
merged_part=own recomment="ALTER PROCEDURE p COMMENT 'new'"
[ "${PATCHES:-}" != no ] || merged_part=MyISAM recomment="CREATE OR REPLACE PROCEDURE p() COMMENT 'new' DO 1"
must cluster_start 2
on() { sql "$1" "SET wsrep_sync_wait = 15; DO (SELECT 1 FROM mysql.db LIMIT 1); USE t; $2"; }
on_each() { on 1 "SET wsrep_on = OFF; $1" && on 2 "SET wsrep_on = OFF; $1"; }
fails() { on 1 "$1" >/dev/null 2>"$LS_WORK/answer"; grep -qE "^ERROR 1180 .*$2" "$LS_WORK/answer" || { cat "$LS_WORK/answer"; false; }; }
both() { echo "$(on 1 "$1" | xargs)/$(on 2 "$1" | xargs)"; }
engine() { both "SELECT engine FROM information_schema.tables WHERE table_schema = 't' AND table_name = '$1'"; }
dump() { mariadb-dump --no-defaults --user=root --socket="$(node_dir 1)/sock" "$@"; }

must sql 1 "CREATE DATABASE t; INSTALL SONAME 'ha_archive'; INSTALL SONAME 'ha_blackhole'; USE t;
    CREATE TABLE i (id INT PRIMARY KEY, v INT); INSERT INTO i VALUES (1, 0); CREATE TABLE fired LIKE i"
must on 1 "CREATE TABLE m (id INT PRIMARY KEY) ENGINE=MyISAM; INSERT INTO m VALUES (1)"
expect_same "a new MyISAM table is converted" "InnoDB/InnoDB 1/1" "$(engine m) $(both "SELECT * FROM m")"
for kind in MyISAM Aria MEMORY CSV ARCHIVE; do
    must on_each "CREATE TABLE $kind (id INT NOT NULL, v INT NOT NULL) ENGINE=$kind; INSERT INTO $kind VALUES (1, 0)"
    statements=("INSERT IGNORE INTO $kind VALUES (2, 0)" "TRUNCATE $kind")
    [ $kind = ARCHIVE ] || statements+=("UPDATE i JOIN $kind k USING (id) SET i.v = 1, k.v = 1" "SET binlog_format = MIXED; DELETE FROM $kind")
    [[ $kind =~ CSV|Aria ]] || statements+=("INSERT DELAYED INTO $kind VALUES (2, 0)")
    for statement in "${statements[@]}"; do
        expect "refused: $statement" fails "$statement" "Table 't.$kind' is not in InnoDB.*ENGINE=InnoDB"
    done
    expect_same "  and no node has changed" "1 0 1 0/1 0 1 0" "$(both "SELECT * FROM $kind, i")"
done
must on_each "CREATE TABLE merged (id INT NOT NULL, v INT NOT NULL) ENGINE=MERGE UNION=(MyISAM) INSERT_METHOD=LAST;
    CREATE TABLE parts (id INT) ENGINE=Aria PARTITION BY HASH (id) PARTITIONS 2"
must on 1 "CREATE VIEW shown AS SELECT * FROM Aria; CREATE TRIGGER copies AFTER INSERT ON fired FOR EACH ROW INSERT INTO MyISAM VALUES (NEW.id, 0)"
for case in "merged:INSERT INTO merged VALUES (2, 0)" "parts:INSERT INTO parts VALUES (2)" "Aria:UPDATE shown SET v = 1" \
    "MyISAM:INSERT INTO fired VALUES (2, 0)" "$merged_part:CREATE TEMPORARY TABLE own LIKE merged; DELETE FROM own"; do
    expect "refused: ${case#*:}" fails "${case#*:}" "Table 't.${case%%:*}' is not in InnoDB"
done
expect_same "  and no node has changed" "1 1 0/1 1 0" "$(both "SELECT COUNT(*) FROM merged; SELECT COUNT(*) FROM shown WHERE v = 0; SELECT COUNT(*) FROM fired")"

must on_each "INSERT INTO parts VALUES (1)"
expect "refused: TRUNCATE PARTITION" fails "ALTER TABLE parts TRUNCATE PARTITION ALL" "Table 't.parts' is not in InnoDB.*its rows were kept"
for replacement in "CREATE OR REPLACE TABLE i ENGINE=CSV" "SET default_storage_engine = ARCHIVE; CREATE OR REPLACE TABLE i"; do
    expect "refused: $replacement SELECT" fails "$replacement SELECT 2 id" InnoDB
    if [ "${PATCHES:-}" = no ]; then # such a node sees the statement only after its drop
        expect_same "  and all nodes have dropped the table" 0/0 "$(both "SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = 't' AND table_name = 'i'")"
        must on 1 "CREATE TABLE i LIKE fired; INSERT INTO i VALUES (1, 0)"
    fi
done
expect_same "  before any table is emptied" "1 1 0/1 1 0" "$(both "SELECT * FROM parts, i")"

expect "temporary tables, logs, statistics and routines are written" on 1 "
    CREATE TEMPORARY TABLE own ENGINE=Aria SELECT * FROM i; UPDATE own SET v = 2; DELETE FROM own; TRUNCATE own;
    CREATE TEMPORARY TABLE heap (id INT) ENGINE=MEMORY; INSERT INTO heap SELECT seq % 3 FROM seq_1_to_9 GROUP BY 1;
    CREATE TABLE hole (id INT) ENGINE=BLACKHOLE; INSERT INTO hole VALUES (1);
    SET GLOBAL log_output = 'TABLE', general_log = 1; DO 'logged'; SET GLOBAL general_log = 0; DELETE FROM mysql.table_stats;
    CREATE PROCEDURE p() DO 1; $recomment; ALTER TABLE Aria ADD KEY (id), ALGORITHM=COPY"
expect_same "  as they should be" "1 new" "$(on 1 "SELECT COUNT(*) FROM mysql.general_log WHERE argument = 'DO ''logged'''") $(on 2 "SELECT comment FROM mysql.proc WHERE name = 'p'")"
expect "the script for time zones works" eval "mariadb-tzinfo-to-sql /usr/share/zoneinfo/Arctic | client 1 mysql"
expect_same "  for both nodes" "13/13" "$(both "SELECT HOUR(CONVERT_TZ('2020-01-01 12:00', '+00:00', 'Longyearbyen'))")"

must sql 1 "CREATE USER plain@localhost$IDENTIFIED; GRANT ALL ON t.* TO plain@localhost"
if [ "${PATCHES:-}" != no ]; then
    for statement in "SET wsrep_OSU_method = RSU" "SET STATEMENT wsrep_OSU_method = 1 FOR DROP TABLE i"; do
        expect "without SUPER: $statement" grep -q "^ERROR 1227 .*wsrep_OSU_method=TOI" <<<"$(client 1 --user=plain --force t <<<"$statement" 2>&1)"
    done
    client 1 --user=plain --force t <<<"SET wsrep_OSU_method = RSU; ALTER TABLE i ADD KEY (v);" 2>/dev/null
    expect_same "  and the next statement changes all nodes" "1 v/1 v" "$(both "SELECT COUNT(*) FROM i; SELECT index_name FROM information_schema.statistics WHERE table_name = 'i' AND column_name = 'v'")"
fi
expect "root keeps RSU" on 1 "SET wsrep_OSU_method = RSU; ALTER TABLE i FORCE"

must dump t Aria >"$LS_WORK/aria.sql"
must dump t MyISAM >"$LS_WORK/myisam.sql"
expect "the advice to convert works" on 1 "ALTER TABLE Aria ENGINE=InnoDB; INSERT INTO Aria VALUES (2, 0)"
expect "an older dump replaces that table" eval "client 1 t <'$LS_WORK/aria.sql'"
expect_same "  as InnoDB, on all nodes" "InnoDB/InnoDB 1 0/1 0" "$(engine Aria) $(both "SELECT * FROM Aria")"
expect "a table that is not converted stops the dump" grep -q "^ERROR 1180 .*its rows were kept" <<<"$(client 1 t <"$LS_WORK/myisam.sql" 2>&1)"
expect_same "  before it is dropped" "1 0/1 0" "$(both "SELECT * FROM MyISAM")"
expect "such a table can be dropped by hand" on 1 "DROP TABLE CSV"

must sql 1 "SET GLOBAL wsrep_provider_options = 'cluster.other_engines=keep'"
expect "keep takes such writes" wait_until 30 on 1 "INSERT INTO MyISAM VALUES (5, 0)"
