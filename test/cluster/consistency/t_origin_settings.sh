# The other nodes compute under the origin's settings: DDL, generated columns, the row format and a routine's automatic grants.
# node2 has other defaults in its option file, and node3 runs without patches.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
node_options "ddl.build_min_size=0"
without_switch
test_begin
must cluster_prepare 3
must node_start 1 --wsrep-new-cluster
must node_start 2 --innodb-default-row-format=compact --div-precision-increment=15 --innodb-ft-enable-stopword=OFF \
    --default-regex-flags=DOTALL --default-time-zone=-03:00
LOCKSTEP_SERVER_PATCHES=no must node_start 3 --log-bin=bin --log-slave-updates --innodb-flush-log-at-trx-commit=1 --plugin-dir="$(installed_plugins)"
must sql 1 "CREATE DATABASE t"
run() { sql "$1" "USE t; $2"; }
on_each() { for i in 1 2 3; do run "$i" "SET wsrep_sync_wait = 15; $1"; done | paste -sd ' '; }
# everywhere TEXT VALUE QUERY
everywhere() { expect_same "$1" "$2 $2 $2" "$(on_each "$3")"; }
column() { echo "SELECT $3 FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = 't' AND TABLE_NAME = '$1' AND COLUMN_NAME = '$2'"; }
format() { echo "SELECT ROW_FORMAT FROM information_schema.TABLES WHERE TABLE_SCHEMA = 't' AND TABLE_NAME = '$1'"; }
finds() { echo "SELECT COUNT(*) FROM $1 WHERE MATCH (c) AGAINST ('who' IN BOOLEAN MODE)"; }

must run 1 "CREATE TABLE thirds (id INT PRIMARY KEY); INSERT INTO thirds VALUES (1); ALTER TABLE thirds ADD r DECIMAL(20, 12) DEFAULT (id / 3)"
everywhere "an origin's default overrides another node's option file" 0.333333333000 "SELECT r FROM thirds"
words="(id INT PRIMARY KEY, c TEXT, FULLTEXT (c))"
must run 1 "CREATE TABLE stopped $words; INSERT INTO stopped VALUES (1, 'who')"
must run 1 "SET innodb_ft_enable_stopword = OFF; CREATE TABLE unstopped $words; INSERT INTO unstopped VALUES (1, 'who')"
everywhere "a full-text index has stop words" 0 "$(finds stopped)"
everywhere "  or none, as its session says" 1 "$(finds unstopped)"

must run 2 "CREATE TABLE narrow (id INT PRIMARY KEY)"
must run 3 "CREATE TABLE wide (id INT PRIMARY KEY); CREATE TABLE selected (id INT PRIMARY KEY) SELECT 1 id"
everywhere "a table has its origin's default row format" Compact "$(format narrow)"
for table in wide selected; do everywhere "  also without patches: $table" Dynamic "$(format $table)"; done
must run 2 "ALTER TABLE thirds FORCE"
everywhere "  and after a rebuild" Compact "$(format thirds)"
has_own_formats() { [ "$(on_each "SELECT @@innodb_default_row_format")" = "dynamic compact dynamic" ]; }
expect "each node keeps its own default" wait_until 20 has_own_formats

must sql 1 "CREATE USER author@localhost$IDENTIFIED; GRANT CREATE ROUTINE ON t.* TO author@localhost"
for i in 1 3; do
    must sql $i "SET wsrep_sync_wait = 15; SELECT 1 FROM t.thirds"
    must client $i --user=author t -e "CREATE PROCEDURE p$i() SELECT 'called'"
    everywhere "the creator of a routine on node$i has rights on it" "Execute,Alter Routine" \
        "SELECT Proc_priv FROM mysql.procs_priv WHERE User = 'author' AND Routine_name = 'p$i'"
done

if [ "${PATCHES:-}" != no ]; then
    must run 1 "CREATE TABLE numbered (id INT PRIMARY KEY); INSERT INTO numbered VALUES (1), (2), (3);
        SET STATEMENT auto_increment_increment = 10, sql_mode = '' FOR ALTER TABLE numbered ADD n INT AUTO_INCREMENT UNIQUE"
    everywhere "SET STATEMENT numbers rows alike" 1,2,3 "SELECT GROUP_CONCAT(n ORDER BY id) FROM numbered"
    must run 1 "SET STATEMENT sql_mode = 'ORACLE' FOR CREATE TABLE plain (day DATE);
        SET sql_mode = 'ORACLE'; SET STATEMENT sql_mode = '' FOR CREATE TABLE oracle (day DATE)"
    everywhere "its sql_mode acts only after parsing" date "$(column plain day DATA_TYPE)"
    everywhere "  in either direction" datetime "$(column oracle day DATA_TYPE)"
    view="CREATE VIEW joined AS SELECT CONCAT(id, NULL) c FROM thirds"
    expect "  and is refused for a view" grep -q "Use SET SESSION sql_mode" <(run 1 "SET STATEMENT sql_mode = 'ORACLE' FOR $view" 2>&1)
    must run 1 "SET SESSION sql_mode = 'ORACLE'; $view"
    everywhere "  which the advice creates" 1 "SELECT c FROM joined"
    if [ -n "$(sql 1 "SHOW VARIABLES LIKE 'character_set_collations'")" ]; then
        collations="character_set_collations = 'utf8mb4=utf8mb4_bin'" create="CREATE TABLE collated (c CHAR(3) CHARSET utf8mb4)"
        expect "its character_set_collations is refused for a bare character set" \
            grep -q "Use SET SESSION character_set_collations" <(run 1 "SET STATEMENT $collations FOR $create" 2>&1)
        must run 1 "SET SESSION $collations; $create"
        everywhere "  which the advice creates" utf8mb4_bin "$(column collated c COLLATION_NAME)"
    fi
    must run 1 "CREATE TABLE model (at TIMESTAMP NOT NULL);
        SET explicit_defaults_for_timestamp = OFF; CREATE TABLE copied SELECT at FROM model"
    everywhere "CREATE TABLE ... SELECT gives a TIMESTAMP no default" none "$(column copied at "IFNULL(COLUMN_DEFAULT, 'none')")"

    must run 1 "CREATE TABLE days (id INT PRIMARY KEY, at TIMESTAMP NULL, s TEXT, day DATE AS (DATE(at)) STORED,
        spans INT AS (s RLIKE 'a.b') STORED, k TEXT UNIQUE)"
    insert() { echo "INSERT INTO days (id, at, s) VALUES ($1, '2024-03-01 $2', CONCAT('a', CHAR(10), 'b'))"; }
    must run 1 "BEGIN; SET time_zone = '+09:00'; $(insert 1 02:00); SAVEPOINT a; SET time_zone = '+13:00'; $(insert 9 01:00); ROLLBACK TO a;
        SET STATEMENT time_zone = '-11:00' FOR $(insert 2 23:00); $(insert 3 02:00); COMMIT"
    must run 1 "SET wsrep_trx_fragment_size = 1, time_zone = '+09:00'; BEGIN; $(insert 4 02:00); SET time_zone = '-11:00'; $(insert 5 23:00); COMMIT"
    must run 1 "$(insert 6 01:00)"
    everywhere "a stored column has the time zone of each statement" 6 "SELECT COUNT(*) FROM days WHERE day = '2024-03-01'"
    must run 1 "SET time_zone = '+09:00'; CREATE TABLE chosen (at TIMESTAMP NULL, day DATE AS (DATE(at)) STORED, k TEXT UNIQUE)
        SELECT at FROM days WHERE id = 1"
    everywhere "  also in CREATE TABLE ... SELECT" 2024-03-01 "SELECT day FROM chosen"
    everywhere "  and its other settings" "$(run 1 "SELECT GROUP_CONCAT(spans ORDER BY id) FROM days")" "SELECT GROUP_CONCAT(spans ORDER BY id) FROM days"
fi
