# DDL that the server replicates inexactly or not at all reaches all nodes as it was meant, or is refused.
# shellcheck shell=bash source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
other_engines keep
needs_patches "way to replicate these statements"
test_begin
must cluster_prepare 2
must node_start 1 --wsrep-new-cluster
must node_start 2 --log-bin=binlog --log-bin-trust-function-creators=OFF
must sql 1 "CREATE DATABASE t"
on_both() { values_are '=' "$2 $2" "$(run 1 "SET wsrep_sync_wait = 15; $1") $(run 2 "SET wsrep_sync_wait = 15; $1")"; }
has_routine() { on_both "SELECT CONCAT(security_type, ':', HEX(comment)) FROM mysql.proc WHERE db = 't' AND name = '$1'" "$2"; }
has_engine() { on_both "SELECT IFNULL(MAX(engine), 'none') FROM information_schema.tables WHERE table_schema = 't' AND table_name = '$1'" "$2"; }

must run 1 "CREATE PROCEDURE p() DO 1; CREATE FUNCTION f() RETURNS INT DETERMINISTIC RETURN 1"
must run 1 "ALTER PROCEDURE p SQL SECURITY INVOKER COMMENT 'é'; CALL p()"
expect "ALTER PROCEDURE is replicated" has_routine p INVOKER:C3A9
must sql 1 "CREATE FUNCTION t.loose() RETURNS INT READS SQL DATA RETURN 1"
has_access() { on_both "SELECT sql_data_access FROM mysql.proc WHERE name = 'loose'" "$1"; }
must has_access READS_SQL_DATA
expect "a node's binary log forbids a function to write" refused 1418 2 "ALTER FUNCTION t.loose MODIFIES SQL DATA"
must run 1 "ALTER FUNCTION loose MODIFIES SQL DATA"
expect "  but follows a node that allows it" has_access MODIFIES_SQL_DATA
must run 1 "SET STATEMENT max_statement_time = 100 FOR /*!50003 ALTER FUNCTION loose CONTAINS SQL */"
expect "  also behind SET STATEMENT and in a comment" has_access CONTAINS_SQL
expect_same "  and keeps its setting" 0 "$(sql 2 "SELECT @@log_bin_trust_function_creators")"
origin=2
must sql $origin "SET sql_mode = NO_BACKSLASH_ESCAPES; ALTER FUNCTION t.F COMMENT '\\'"
expect "so is ALTER FUNCTION, in its sql_mode" has_routine f DEFINER:5C
must sql 1 "CREATE USER guest$IDENTIFIED; GRANT EXECUTE ON t.* TO guest"
sent=$(status 1 wsrep_replicated)
expect "one without the privilege fails" eval "! client 1 --user=guest -e 'ALTER PROCEDURE t.p SQL SECURITY DEFINER' 2>/dev/null"
expect "  like one of a missing routine" refused 1305 1 "ALTER PROCEDURE t.missing COMMENT ''"
expect_same "  and neither is replicated" "$sent" "$(status 1 wsrep_replicated)"

must client 1 --default-character-set=latin1 -e "CREATE PROCEDURE t.latin() COMMENT '"$'\xe9'"' DO 1"
expect "a routine's comment from a latin1 client arrives" has_routine latin DEFINER:C3A9
must sql 1 "SET sql_mode = NO_BACKSLASH_ESCAPES; /*!50003 CREATE*/ /*!50003 PROCEDURE t.backslash() COMMENT 'a\\b' DO 1 */"
expect "so does one with a backslash" has_routine backslash DEFINER:615C62

for engine in MyISAM Aria MEMORY; do
    create="CREATE TABLE made_$engine ENGINE=$engine"
    if [ $engine = Aria ] && [ "$(sql 1 "SELECT @@log_bin")" = 1 ]; then
        expect "with log_bin, it is refused for crash-safe Aria" is_refused 1 "$create SELECT 1 n" "INSERT ... SELECT"
        create+=" TRANSACTIONAL=0"
    fi
    must run 1 "$create SELECT seq FROM seq_1_to_3"
    expect "CREATE TABLE ... SELECT creates a $engine table on all nodes" has_engine "made_$engine" "$engine"
done
must run 1 "CREATE TABLE replaced (id INT PRIMARY KEY); CREATE OR REPLACE TABLE replaced ENGINE=MyISAM SELECT 1 id LIMIT 0"
expect "  also without rows, and in place of an InnoDB table" has_engine replaced MyISAM

options="CREATE TABLE wide (id INT PRIMARY KEY) CHARSET=utf16"
expect "under ORACLE it is refused with options" is_refused 1 "SET sql_mode = ORACLE; $options SELECT 1 id" "INSERT ... SELECT"
expect "  as under ANSI" is_refused 1 "SET sql_mode = ANSI; CREATE TABLE wide (id SERIAL) SELECT 1 n" "INSERT ... SELECT"
expect "  but not in two steps, or without options" run 1 "SET sql_mode = ORACLE; $options; INSERT INTO wide SELECT 1;
    CREATE TABLE plain (PRIMARY KEY (id)) ENGINE=InnoDB AS SELECT * FROM wide"
expect "  which gives equal tables" is_equal plain

must run 1 "CREATE SEQUENCE s INCREMENT BY 0; CREATE TEMPORARY TABLE s (n INT); DROP SEQUENCE s"
expect "DROP SEQUENCE beside a temporary table of its name is replicated" has_engine s none

quoted="CREATE TABLE quoted (v VARCHAR(9) DEFAULT 'a\\tb')"
expect "SET STATEMENT sql_mode is refused beside a backslash" is_refused 1 \
    "SET STATEMENT sql_mode = NO_BACKSLASH_ESCAPES FOR $quoted" "SET SESSION sql_mode"
expect "  unlike SET SESSION, or a text without one" run 1 "SET SESSION sql_mode = NO_BACKSLASH_ESCAPES; $quoted;
    SET STATEMENT sql_mode = '' FOR ALTER TABLE quoted ADD w CHAR DEFAULT 'w'"
expect "  which give equal tables" is_equal quoted

must sql 1 "SET GLOBAL wsrep_mode = REPLICATE_MYISAM; CREATE TABLE t.filled (id INT, v CHAR(36) DEFAULT UUID()) ENGINE=MyISAM"
expect "replicated MyISAM DML is refused if it takes a default from UUID()" is_refused 1 "INSERT INTO filled (id) VALUES (1)" "all columns"
must run 1 "INSERT INTO filled VALUES (1, 'given')"
expect "  but not if it gives all values" on_both "SELECT v FROM filled" given
run 1 "CREATE TABLE promised ENGINE=MyISAM SELECT 1 n" 2>/dev/null ||
    must run 1 "CREATE TABLE promised (n INT) ENGINE=MyISAM; INSERT INTO promised SELECT 1"
expect "CREATE TABLE ... SELECT of such a table is refused unless its rows are replicated" on_both "SELECT n FROM promised" 1

trigger="CREATE TRIGGER joined AFTER INSERT ON plain FOR EACH ROW INSERT"
expect "a trigger whose words the server would join is refused" is_refused 1 "$trigger/*!INTO*/wide VALUES (2)" "spaces around"
expect "  unlike one with spaces" run 1 "$trigger /*!INTO*/ wide VALUES (2)"
expect "the cluster is healthy" eventually ctl_exits 0 1 status
