# DDL depends on no limit, setting or temporary table of one node, and a node on which it fails all the same leaves.
# shellcheck shell=bash source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
other_engines keep
test_begin
must with_plugin
must cluster_prepare 3
must node_start 1 --wsrep-new-cluster
must node_start 2 --log-bin=binlog --default-storage-engine=Aria
must node_start 3 --lock-wait-timeout=0 --alter-algorithm=INSTANT --enforce-storage-engine=InnoDB --log-bin=binlog
must sql 1 "CREATE DATABASE t"

current() { run "$1" "SET wsrep_sync_wait = 15; $2" 2>&1; }
# everywhere TEXT WANTED QUERY
everywhere() { expect_same "$1" "$2 $2 $2" "$(for i in 1 2 3; do current "$i" "$3"; done | paste -sd ' ')"; }
shown() { echo "SELECT $1 FROM information_schema.TABLES WHERE table_schema = 't' AND table_name = '$2'"; }
columns() { echo "SELECT COUNT(*) FROM information_schema.COLUMNS WHERE table_schema = 't' AND table_name = '$1'"; }
indexes() { echo "SELECT COUNT(*) FROM information_schema.STATISTICS WHERE table_schema = 't' AND table_name = '$1'"; }

# past_readers STATEMENT WANTED QUERY: @ is a new table, which an idle transaction on each node has read.
n=0
past_readers() {
    local i table=w$((++n))
    must run 1 "CREATE TABLE $table (id INT PRIMARY KEY, k INT, KEY k (k)); INSERT INTO $table VALUES (1, 1)"
    for i in 1 2 3; do
        session_open reader$i $i
        must session reader$i "SET wsrep_sync_wait = 1, lock_wait_timeout = 60; BEGIN; SELECT * FROM t.$table" >/dev/null
    done
    expect "$1" run 1 "${1//@/$table}"
    everywhere "  on all nodes" "$2" "${3//@/$table}"
    for i in 1 2 3; do session_close reader$i; done
}
past_readers "ALTER TABLE @ NOWAIT ADD x INT" 3 "$(columns @)"
past_readers "ALTER TABLE @ ADD x INT, ALGORITHM=COPY" 3 "$(columns @)"
past_readers "CREATE INDEX i ON @ (k, id) WAIT 0" 4 "$(indexes @)"
past_readers "EXECUTE IMMEDIATE 'DROP INDEX k ON @ NOWAIT'" 1 "$(indexes @)"
past_readers "TRUNCATE @ /*M!100300 NOWAIT */" 0 "SELECT COUNT(*) FROM @"
past_readers "RENAME TABLE @ NOWAIT TO renamed" 2 "$(columns renamed)"
past_readers "SET STATEMENT lock_wait_timeout = 0, sql_notes = 0 FOR DROP TABLE @" 0 "$(columns @)"

must run 1 "CREATE TABLE big (id INT PRIMARY KEY); INSERT INTO big SELECT seq FROM seq_1_to_3000;
    CREATE USER hasty@localhost$IDENTIFIED WITH MAX_STATEMENT_TIME 0.2; GRANT ALL ON t.* TO hasty@localhost"
slow() { echo "ALTER TABLE big ADD $1 CHAR(32) AS (MD5(REPEAT(id, 30000))) STORED"; }
# The limit may also strike before the statement has begun, and then ends it on no node or on all.
same_as_origin() { everywhere "$1" "$(current 1 "$(columns big)")" "$(columns big)"; }
run 1 "SET STATEMENT max_statement_time = 0.2 FOR $(slow a)"
same_as_origin "max_statement_time"
must run 1 "ALTER TABLE big DROP IF EXISTS a"
client 1 --user=hasty t -e "$(slow a)"
same_as_origin "an account's MAX_STATEMENT_TIME"
must run 1 "ALTER TABLE big DROP IF EXISTS a"
expect "max_session_mem_used" run 1 "SET @m = (SELECT CAST(variable_value AS UNSIGNED) + 20000 FROM information_schema.SESSION_STATUS
    WHERE variable_name = 'MEMORY_USED'); SET max_session_mem_used = @m; ALTER TABLE big ADD m INT, ALGORITHM=COPY"
everywhere "  on all nodes" 2 "$(columns big)"
expect_same "the session keeps its limits" "7 9 123456789" "$(run 1 "SET lock_wait_timeout = 7, innodb_lock_wait_timeout = 9,
    max_session_mem_used = 123456789; ALTER TABLE big DROP m;
    SELECT @@lock_wait_timeout, @@innodb_lock_wait_timeout, @@max_session_mem_used" | xargs)"
expect "  and its timer" refused 1969 1 "SET max_statement_time = 3; CREATE DATABASE timed; SELECT SLEEP(60)"

must run 1 "SET @digits = 9; CREATE TABLE thirds (id INT PRIMARY KEY); INSERT INTO thirds VALUES (1);
    SET STATEMENT div_precision_increment = @digits FOR ALTER TABLE thirds ADD r DECIMAL(30, 20) AS (id / 3) STORED"
everywhere "a setting from a user variable" "$(run 1 "SELECT r FROM thirds")" "SELECT r FROM thirds"
must run 1 "SET old_mode = ''; CREATE TABLE wide (id INT) COLLATE utf8_bin"
everywhere "old_mode" utf8mb4_bin "$(shown table_collation wide)"
must run 1 "CREATE TABLE free (id INT) ENGINE=MyISAM;
    SET sql_mode = '', enforce_storage_engine = InnoDB, default_storage_engine = MyISAM; CREATE TABLE forced (id INT)"
everywhere "enforce_storage_engine" InnoDB "$(shown engine forced)"
everywhere "a node that enforces an engine" MyISAM "$(shown engine free)"
must run 1 "CREATE TABLE usual (id INT)"
everywhere "a node that was started with another default engine" InnoDB "$(shown engine usual)"
must run 2 "CREATE TABLE its_own (id INT)"
everywhere "  and its own statement" Aria "$(shown engine its_own)"
must run 1 "SET innodb_compression_default = NOT @@innodb_compression_default; CREATE TABLE packed (id INT)"
everywhere "innodb_compression_default" "$(run 1 "$(shown "MD5(create_options)" packed)")" "$(shown "MD5(create_options)" packed)"

must run 1 "SET div_precision_increment = 6; CREATE TEMPORARY TABLE tmp (id INT PRIMARY KEY); CREATE TABLE copied LIKE tmp;
    INSERT INTO copied VALUES (1)"
everywhere "a table like a temporary one" 1 "SELECT COUNT(*) FROM copied"
run 1 "CREATE TEMPORARY TABLE tmp (id INT PRIMARY KEY); SET sql_if_exists = 1; CREATE TABLE unlike LIKE tmp" 2>/dev/null
everywhere "sql_if_exists makes that fail, with another error on its own node" 0 "$(columns unlike)"
if [[ $(sql 1 "SELECT VERSION()") = 10.* ]]; then # later servers ignore the variable
    must run 1 "CREATE TABLE overruled (id INT); SET alter_algorithm = COPY; ALTER TABLE overruled ADD KEY (id), ALGORITHM=INSTANT"
    everywhere "alter_algorithm=COPY overrides an ALGORITHM" 1 "$(indexes overruled)"
fi
ansi="SET sql_mode = ANSI; CREATE TEMPORARY TABLE tmp (id INT AUTO_INCREMENT PRIMARY KEY)"
expect "under ANSI it is refused" grep -q "Put SET STATEMENT sql_mode='' FOR before" <(run 1 "$ansi; CREATE TABLE counted LIKE tmp" 2>&1)
must run 1 "$ansi; SET STATEMENT sql_mode='' FOR CREATE TABLE counted LIKE tmp"
everywhere "  and as advised, it has its counter" 1 "$(columns counted) AND extra = 'auto_increment'"
hide="CREATE TEMPORARY TABLE copied (a INT, b INT, c INT)"
expect "a temporary table is renamed" run 1 "$hide; RENAME TABLE copied TO a, a TO b; DO (SELECT c FROM b)"
expect "  or is not" refused 1050 1 "USE t; $hide; CREATE TEMPORARY TABLE b (a INT); RENAME TABLE copied TO b"
expect "  but not with another" is_refused 1 "$hide; RENAME TABLE copied TO a, wide TO b" "of its own"
must run 1 "CREATE TABLE parts (id INT PRIMARY KEY) PARTITION BY HASH (id); CREATE SEQUENCE s1 INCREMENT 0; CREATE SEQUENCE s2 INCREMENT 0"
expect "  nor exchanged" is_refused 1 "$hide; ALTER TABLE parts EXCHANGE PARTITION p0 WITH TABLE copied" "of its own"
everywhere "  and the table that it hides stays" 1 "SELECT COUNT(*) FROM copied"
expect "so does a sequence" is_refused 1 "CREATE TEMPORARY SEQUENCE s1 INCREMENT 0; DROP SEQUENCE s1, s2" "of its own"

expect "an event's schedule from a variable" is_refused 1 "SET @at = '2037-01-01'; CREATE EVENT e ON SCHEDULE AT @at DO DO 1" "its value"
expect "  or a parameter" is_refused 1 "EXECUTE IMMEDIATE 'CREATE EVENT e ON SCHEDULE EVERY ? DAY DO DO 1' USING 3" "its value"
for node in 1 2 3; do must sql $node "SET GLOBAL wsrep_mode = REPLICATE_MYISAM"; done
expect "a system variable in replicated MyISAM DML" is_refused 1 "INSERT INTO free VALUES (@@port)" "Write the values"
expect "  a temporary table" is_refused 1 "$hide; INSERT INTO free SELECT 1 FROM copied" "ordinary table"
must run 1 "INSERT INTO free VALUES (1)"
expect "  sql_safe_updates" refused 1175 1 "SET sql_safe_updates = 1; DELETE FROM t.free"
everywhere "  change no node" 1 "SELECT COUNT(*) FROM free"

functions="SELECT COUNT(*) FROM mysql.proc WHERE db = 't'"
needs_super() { client 2 --user=hasty t -e "SET max_statement_time = 0; $1" 2>&1 | grep "^ERROR 1419 "; }
for i in 2 3; do must sql $i "SET GLOBAL log_bin_trust_function_creators = OFF"; done # the profile has it on
expect "a node's binary log forbids a function" refused 1418 2 "CREATE FUNCTION t.f() RETURNS INT RETURN 1"
expect "  or its creator" needs_super "CREATE OR REPLACE FUNCTION f() RETURNS INT DETERMINISTIC RETURN 1"
everywhere "  and no node has it" 0 "$functions"
must sql 2 "SET GLOBAL log_bin_trust_function_creators = ON"
expect "one node trusts creators" run 2 "CREATE FUNCTION f() RETURNS INT RETURN 1; CREATE OR REPLACE FUNCTION f() RETURNS INT RETURN 2"
everywhere "  and all have the function" 2 "SELECT f() FROM (SELECT COUNT(*) FROM copied) c"
expect_same "  and their own setting" 0 "$(current 3 "SELECT @@log_bin_trust_function_creators")"

must run 1 "CREATE TABLE twice (id INT PRIMARY KEY, k INT); INSERT INTO twice VALUES (1, 1), (2, 1)"
expect "an error that all nodes have" refused 1062 1 "ALTER TABLE t.twice ADD UNIQUE (k)"
everywhere "  is no reason to leave" Synced "SELECT variable_value FROM information_schema.GLOBAL_STATUS
    WHERE variable_name = 'wsrep_local_state_comment'"
everywhere "  and nothing has been reported" "[]" "SELECT variable_value FROM information_schema.GLOBAL_STATUS
    WHERE variable_name = 'lockstep_ddl_mismatches'"

# Its server cannot write the database's directory.
for failing in 3 1; do
    must sql 2 "CREATE DATABASE d$failing"
    must current $failing "DO 1"
    must chmod a-w "$(node_dir $failing)/data/d$failing"
    log_mark $failing
    sql 1 "CREATE OR REPLACE TABLE d$failing.t (id INT PRIMARY KEY)" 2>/dev/null
    expect "node$failing fails alone, and waits" wait_until 60 log_adds $failing "It is applied again"
    expect "  the other nodes have the table" sql 2 "INSERT INTO d$failing.t VALUES (1)"
    must chmod u+w "$(node_dir $failing)/data/d$failing"
    expect "  and it has when it can write" tables_equal "1 2 3" d$failing.t
done
