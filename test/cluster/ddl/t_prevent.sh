# Everyday DDL on tables with rows gives all nodes the same result, or is refused before any node has changed.
# shellcheck shell=bash source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
THREADS=1 # so that one lock holds back all that a node applies
other_engines keep
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t; CREATE TABLE t.gate (id SERIAL)"
filled() { run 1 "CREATE TABLE $1 (${2:-id INT PRIMARY KEY}); INSERT INTO $1 VALUES (1), (2), (3)"; }

say "  equal"
must filled times
must run 1 "ALTER TABLE times ADD a DATETIME(6) DEFAULT NOW(6), ADD b TIMESTAMP(3) NOT NULL DEFAULT CURRENT_TIMESTAMP(3);
    SET timestamp = 1700000000.999999; ALTER TABLE times ADD c DATETIME(6) DEFAULT NOW(6)"
expect_same "a default with microseconds" "$(run 1 "SELECT * FROM times")" "$(run 2 "SET wsrep_sync_wait = 1; SELECT * FROM times")"
must filled past
must run 1 "ALTER TABLE past ADD SYSTEM VERSIONING; SET system_versioning_alter_history = KEEP; ALTER TABLE past ADD n INT"
rows="SET wsrep_sync_wait = 1; SELECT id, n, row_start FROM past"
expect_same "ADD SYSTEM VERSIONING, and a change of such a table" "$(run 1 "$rows")" "$(run 2 "$rows")"
must run 1 "SET default_storage_engine = MyISAM; CREATE TABLE implied (id INT);
    SET STATEMENT div_precision_increment = 9 FOR CREATE TABLE both_set (id INT)"
expect_same "the session's default_storage_engine" 2 "$({ definition 2 implied && definition 2 both_set; } | grep -c ENGINE=MyISAM)"
must filled thirds
must run 1 "SET div_precision_increment = 12; ALTER TABLE thirds ADD r DECIMAL(30, 20) AS (id / 3) STORED"
expect_same "its div_precision_increment" "$(run 1 "SELECT r FROM thirds")" "$(run 2 "SET wsrep_sync_wait = 1; SELECT r FROM thirds")"
must run 1 "CREATE TABLE texts (a CHAR(1) CHARACTER SET utf8mb4); ALTER TABLE texts ADD b TEXT CHARSET utf8mb3, CHARSET utf8mb4;
    CREATE TABLE converted (a CHAR(1)) CHARSET latin1; ALTER TABLE converted CONVERT TO CHARACTER SET utf8mb4"
expect_same "a character set without a collation" "$(definition 1 texts && definition 1 converted)" \
    "$(definition 2 texts && definition 2 converted)"
parts="(id INT PRIMARY KEY) PARTITION BY HASH (id) PARTITIONS 3 SELECT"
if has_patches; then
    must run 1 "CREATE TABLE parts $parts seq id FROM seq_1_to_50; INSERT INTO parts VALUES (0); CREATE TABLE no_rows $parts 1 id LIMIT 0"
    expect_same "CREATE TABLE with partitions and a SELECT" "51 0" \
        "$(run 2 "SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM parts; SELECT COUNT(*) FROM no_rows" | paste -sd ' ')"
    must run 1 "CREATE OR REPLACE TABLE parts $parts id FROM times"
    expect_same "  also with OR REPLACE" 3 "$(run 2 "SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM parts")"
else
    must run 1 "CREATE TABLE parts $parts seq id FROM seq_1_to_50; INSERT INTO parts VALUES (0)"
    expect_same "CREATE TABLE with partitions and a SELECT" 51 "$(run 2 "SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM parts")"
    expect "  is refused without patches unless it reads a table such as seq_1_to_50" refused 1180 1 "CREATE TABLE t.no_rows $parts 1 id LIMIT 0"
fi

say "  refused"
must filled keyed
must filled keyless "n INT"
must session_open first 1
must crossed history "(n INT) WITH SYSTEM VERSIONING" "(1)" "(2)"
sent=$(status 1 wsrep_replicated)
expect "a default from UUID()" is_refused 1 "ALTER TABLE keyed ADD u CHAR(36) DEFAULT (UUID())" "column u of t.keyed .* UUID"
expect "from SYSDATE(), in a list" is_refused 1 "ALTER TABLE keyed RENAME moved, ADD (a INT, r DOUBLE DEFAULT (rand() + sysdate()))" SYSDATE
expect "set in the statement that adds it" is_refused 1 "ALTER TABLE keyed ADD u UUID, ALTER u SET DEFAULT UUID()" UUID
expect "numbers for a history that the nodes hold in different orders" is_refused 1 \
    "SET system_versioning_alter_history = KEEP; ALTER TABLE history ADD id INT AUTO_INCREMENT PRIMARY KEY" "no primary key"
# With a binary log, the server writes the value into the text.
[ "$(sql 1 "SELECT @@log_bin")" = 1 ] ||
    expect "a parameter" is_refused 1 "EXECUTE IMMEDIATE 'ALTER TABLE keyed ADD p INT DEFAULT ?' USING 3" "Write the values"
expect "the accounts' table" is_refused 1 "DROP TABLE IF EXISTS mysql.global_priv" --ignore-database=mysql
if has_patches; then cause="from UUID"; else cause="UNLOCK TABLES first"; fi
expect "a table that is locked" is_refused 1 "LOCK TABLES keyed WRITE; ALTER TABLE keyed ADD u UUID DEFAULT UUID()" "$cause"
expect_same "none was replicated" "$sent" "$(status 1 wsrep_replicated)"
expect "the advice for a default works" run 1 "ALTER TABLE keyed ADD u CHAR(36); UPDATE keyed SET u = UUID();
    ALTER TABLE keyed ALTER u SET DEFAULT (UUID())"

say "  not refused"
expect "a column that exists" run 1 "ALTER TABLE keyed ADD IF NOT EXISTS u CHAR(36) DEFAULT (UUID())"
expect "numbers in the order of a key" run 1 "ALTER TABLE keyed ADD n INT AUTO_INCREMENT UNIQUE"
expect "a counter for numbers that exist" run 1 "ALTER TABLE keyless MODIFY n INT AUTO_INCREMENT PRIMARY KEY"
expect "an empty table" run 1 "CREATE TABLE unused (n INT); ALTER TABLE unused ADD id SERIAL, ADD u UUID DEFAULT UUID()"
expect "a missing table gets the server's error" refused 1146 1 "ALTER TABLE t.missing ADD u UUID DEFAULT UUID()"

say "  a row that arrives in the last moment"
must run 1 "CREATE TABLE late (id INT PRIMARY KEY)"
must tables_equal "1 2" t.late
must session_open gate 2
must is_silent session gate "LOCK TABLES t.gate READ"
must run 1 "INSERT INTO gate VALUES (); INSERT INTO late VALUES (1)"
is_refused 2 "ALTER TABLE late ADD u UUID DEFAULT UUID()" UUID &
migration=$!
is_waiting() { [ "$(sql 2 "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE INFO LIKE 'ALTER%' AND TIME_MS > 600")" = 1 ]; }
must wait_until 20 is_waiting
must session gate "UNLOCK TABLES"
expect "refuses the statement" wait "$migration"
expect_same "  on all nodes" "1 1" "$(for i in 1 2; do run $i "SET wsrep_sync_wait = 1; SELECT * FROM late"; done | paste -sd ' ')"
expect "all tables are equal" ctl_exits 0 1 verify t

must sql 1 "SET GLOBAL wsrep_provider_options = 'ddl.unsafe=report'"
expect "ddl.unsafe=report warns the client" grep -q "^Warning.1180.The nodes may differ" \
    <<<"$(run 1 "ALTER TABLE late ADD u UUID DEFAULT UUID(); SHOW WARNINGS")"
expect "  and the log" log_says 1 "Executing an unsafe statement"
expect "  and the nodes do differ" differs late
must run 1 "DROP TABLE late"
