# Without patches, DDL that depends on its session ends alike on all nodes, or is refused. It costs no node.
# shellcheck shell=bash source=test/cluster/lib/prevent.sh
export LOCKSTEP_SERVER_PATCHES=no
. "$(dirname "$0")/lib/prevent.sh"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t; CREATE USER plain$IDENTIFIED; GRANT ALL ON t.* TO plain"

# fails ERROR STATEMENTS [OPTION...]
fails() {
    ! client 1 "${@:3}" t <<<"$2;" >"$LS_WORK/answer" 2>&1 && grep -q "^ERROR $1 " "$LS_WORK/answer" && return 0
    cat "$LS_WORK/answer"
    return 1
}
everywhere() { [ "$(run 1 "$2")" = "$1" ] && [ "$(run 2 "SET wsrep_sync_wait = 15; $2")" = "$1" ]; }
tables() { echo "SELECT COUNT(*) FROM information_schema.TABLES WHERE TABLE_SCHEMA = 't' AND TABLE_NAME = '$1'"; }
defined_alike() { is_value "$(definition 1 "$1")" && [ "$(definition 1 "$1")" = "$(definition 2 "$1")" ]; }

# ---- what the origin refuses runs nowhere ----
must run 1 "CREATE TABLE k (id INT PRIMARY KEY, at TIMESTAMP NULL); INSERT INTO k VALUES (1, FROM_UNIXTIME(86400))"
expect "DROP TABLE under a read lock fails" fails 1099 "LOCK TABLES k READ; DROP TABLE k"
expect "and all nodes keep the table" everywhere 1 "$(tables k)"
expect "a view for another definer is denied" fails 1227 "CREATE DEFINER = root@localhost VIEW v AS SELECT 1" --user=plain
expect "and no node has it" everywhere 0 "$(tables v)"
expect "a prepared LIKE follows its changed model" run 1 "PREPARE s FROM 'CREATE TABLE copy LIKE k'; ALTER TABLE k ADD n INT; EXECUTE s"
expect "on all nodes" defined_alike copy

# ---- temporary tables ----
expect "a temporary table is renamed" run 1 "CREATE TEMPORARY TABLE tmp (a INT); RENAME TABLE tmp TO tmp2; INSERT INTO tmp2 VALUES (1)"
expect "also if it hides an ordinary one" run 1 "SET autocommit = 0; CREATE TEMPORARY TABLE k (a INT); RENAME TABLE k TO hidden; INSERT INTO hidden VALUES (1)"
expect "which keeps its name" everywhere 1 "$(tables k)"
expect "both kinds in one statement are refused" fails 1180 "CREATE TEMPORARY TABLE tmp (a INT); RENAME TABLE tmp TO tmp2, copy TO copy2"

# ---- accounts ----
expect "CURRENT_USER is refused" is_refused 1 "ALTER USER CURRENT_USER() WITH MAX_USER_CONNECTIONS 9" "Write its name"
expect "and its name works" run 1 "ALTER USER plain WITH MAX_USER_CONNECTIONS 9"

# ---- settings ----
must run 1 "SET time_zone = '+09:00'; ALTER TABLE k MODIFY at DATETIME, ADD made DATETIME(6) DEFAULT NOW(6)"
expect "the session's zone converts the rows" everywhere "1970-01-02 09:00:00" "SELECT at FROM k"
expect "and all nodes have its time" tables_equal "1 2" t.k
must run 1 "SET innodb_strict_mode = OFF; CREATE TABLE lax (id INT PRIMARY KEY) KEY_BLOCK_SIZE=3"
expect "innodb_strict_mode travels" defined_alike lax
must run 1 "SET NAMES latin1, character_set_results = utf16, character_set_connection = utf32, sql_select_limit = 0, max_join_size = 1,
    sql_mode = 'ORACLE,EMPTY_STRING_IS_NULL', tmp_table_size = 1024, time_zone = '+01:00'; ALTER TABLE k MODIFY at TIMESTAMP NULL"
expect "odd settings do not hinder the reading" everywhere 115200 "SELECT UNIX_TIMESTAMP(at) FROM k"
must run 1 "CREATE TABLE past (id INT PRIMARY KEY) WITH SYSTEM VERSIONING;
    SET system_versioning_alter_history = KEEP, div_precision_increment = 9; ALTER TABLE past ADD n INT; ALTER TABLE k ADD third VARCHAR(30) DEFAULT (id / 3)"
expect "the other settings travel too" defined_alike past
expect "also into the rows" tables_equal "1 2" t.k
must run 1 "CREATE TABLE parts (id INT PRIMARY KEY, v INT) PARTITION BY HASH (id) PARTITIONS 2"
if ! run 1 "ALTER TABLE parts MODIFY v BIGINT" 2>"$LS_WORK/answer"; then # where the server would copy it online
    expect "a partitioned table is not copied online" grep -q "^ERROR 1180 .*Add LOCK=SHARED" "$LS_WORK/answer"
fi
expect "LOCK=SHARED changes a partitioned table" run 1 "ALTER TABLE parts MODIFY v BIGINT, LOCK=SHARED"
expect "a mode for one statement is refused" is_refused 1 "SET STATEMENT sql_mode = 'ORACLE' FOR CREATE TABLE days (d DATE)" "Use SET SESSION"
must run 1 "SET SESSION sql_mode = 'ORACLE'; CREATE TABLE days (d DATE)"
expect "and that of the session travels" defined_alike days
expect "under LOCK TABLES the settings are unknown" is_refused 1 "LOCK TABLES k WRITE; ALTER TABLE k ADD m INT" "UNLOCK TABLES first"
expect "but a dump passes" run 1 "LOCK TABLES k WRITE; /*!40000 ALTER TABLE k DISABLE KEYS */; /*!40000 ALTER TABLE k ENABLE KEYS */"
must run 1 "CREATE ALGORITHM=TEMPTABLE SQL SECURITY INVOKER VIEW w AS SELECT 1 AS a; ALTER VIEW w AS SELECT 2 AS a"
expect "ALTER VIEW keeps the view's attributes" defined_alike w

# ---- time limits ----
must run 1 "CREATE TABLE big (id INT PRIMARY KEY, v VARCHAR(200)); INSERT INTO big SELECT seq, REPEAT('x', 200) FROM seq_1_to_30000"
expect "DDL outlasts max_statement_time" run 1 "SET max_statement_time = 0.02; ALTER TABLE big ADD KEY (v), ALGORITHM=COPY"
expect "on all nodes" defined_alike big
must run 1 "CREATE PROCEDURE change_big() ALTER TABLE big ADD c INT, ALGORITHM=COPY"
expect "in a procedure it ends" fails 1969 "SET max_statement_time = 0.02; CALL change_big()"
expect "on all nodes" defined_alike big

# ---- rows that differ ----
must run 1 "SET wsrep_on = OFF; CREATE TABLE own (id INT PRIMARY KEY) ENGINE=MyISAM; INSERT INTO own VALUES (1)"
must run 2 "SET wsrep_on = OFF; CREATE TABLE own (id INT PRIMARY KEY) ENGINE=MyISAM"
expect "a table whose copies differ is not converted" is_refused 1 "ALTER TABLE own ENGINE=InnoDB" "are not replicated"
must run 2 "SET wsrep_on = OFF; INSERT INTO own VALUES (1)"
expect "one with equal copies is" run 1 "ALTER TABLE own ENGINE=InnoDB; UPDATE own SET id = 2"
expect "a default that differs between nodes is refused" is_refused 1 "ALTER TABLE own ADD u CHAR(36) DEFAULT (UUID())" "UUID"

expect "both nodes have stayed" everywhere 2 "SELECT id FROM own"

# ---- stop words ----
finds_who="SELECT COUNT(*) FROM texts WHERE MATCH (s) AGAINST ('who' IN BOOLEAN MODE)"
must run 1 "CREATE TABLE texts (id INT PRIMARY KEY, s TEXT, FULLTEXT (s)); INSERT INTO texts VALUES (1, 'who')"
must run 1 "SET innodb_ft_enable_stopword = OFF; OPTIMIZE TABLE texts" >/dev/null
expect "OPTIMIZE takes the session's stop words everywhere" everywhere 1 "$finds_who"
must run 1 "TRUNCATE texts; SET innodb_ft_enable_stopword = OFF; TRUNCATE texts; INSERT INTO texts VALUES (1, 'who')"
expect "and so does TRUNCATE" everywhere 1 "$finds_who"
expect "under LOCK TABLES they are unknown" is_refused 1 "LOCK TABLES texts WRITE; TRUNCATE texts" "UNLOCK TABLES first"
expect "which concerns no other table" run 1 "LOCK TABLES days WRITE; TRUNCATE days"
expect "CREATE TABLE ... SELECT cannot have the index" fails 1180 "CREATE TABLE found (FULLTEXT (s)) SELECT * FROM texts"
expect "and no node has the table" everywhere 0 "$(tables found)"
expect "nor can a replacement" fails 1180 "CREATE OR REPLACE TABLE days (FULLTEXT (s)) SELECT * FROM texts"
expect "which leaves the old table" everywhere 1 "$(tables days)"
expect "two steps work" run 1 "CREATE TABLE found LIKE texts; INSERT INTO found SELECT * FROM texts"

# ---- a constraint's name, which an applier could not wait for ----
expect "CREATE TABLE ... SELECT cannot name a foreign key" fails 1180 "CREATE TABLE child (CONSTRAINT up FOREIGN KEY (id) REFERENCES k (id)) SELECT id FROM k"
expect "also without a table to read" fails 1180 "CREATE TABLE child (id INT, FOREIGN KEY up (id) REFERENCES k (id)) SELECT 1 id"
expect "two steps can" run 1 "CREATE TABLE child (id INT, CONSTRAINT up FOREIGN KEY (id) REFERENCES k (id)); INSERT INTO child SELECT id FROM k"
expect "on all nodes" everywhere 1 "SELECT id FROM child"
