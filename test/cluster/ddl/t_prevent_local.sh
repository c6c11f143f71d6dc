# Statements that the server would execute differently on their own node are refused, or reach all nodes. A cascade of a statement
# that both updates and deletes crashes no applier.
# shellcheck shell=bash source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
[ "${PATCHES:-}" != no ] || test_skip "a node without patches does not see most of these statements"
test_begin
must with_plugin
must gcc -shared -fPIC -o "$LS_WORK/plugins/udf.so" "$LS_ROOT/test/cluster/shims/udf.c"
must cluster_start 2
must sql 1 "CREATE DATABASE t"
on_both() { [ "$(run 1 "$1")" = "$2" ] && [ "$(run 2 "SET wsrep_sync_wait = 15; $1")" = "$2" ]; }

expect "a password for CURRENT_USER is refused" is_refused 1 "ALTER USER CURRENT_USER() IDENTIFIED BY 'new'" "Name the account"
must run 1 "CREATE USER ann@localhost IDENTIFIED BY 'old'; ALTER USER ann@localhost IDENTIFIED BY 'new'"
expect "  unlike one for a name" on_both "SELECT authentication_string = PASSWORD('new') FROM mysql.user WHERE user = 'ann'" 1

expect "a role without its admin is refused" is_refused 1 "CREATE ROLE clerk WITH ADMIN bob@LOCALHOST" "Create that account first"
expect "  until that exists" run 1 "CREATE USER bob@localhost; CREATE ROLE clerk WITH ADMIN bob@LOCALHOST; CREATE ROLE junior WITH ADMIN clerk"

must run 1 "CREATE FUNCTION t.answer () RETURNS INT DETERMINISTIC RETURN 1; CREATE FUNCTION answer RETURNS INTEGER SONAME 'udf.so'; DROP FUNCTION answer"
expect "DROP FUNCTION of a loadable one reaches all nodes, and leaves its stored namesake" on_both "SELECT CONCAT(COUNT(*), t.answer()) FROM mysql.func" 01

versioned="(id INT PRIMARY KEY) WITH SYSTEM VERSIONING PARTITION BY SYSTEM_TIME INTERVAL 1 HOUR"
expect "automatic partitions are refused" is_refused 1 "CREATE TABLE past $versioned AUTO" "Leave AUTO out"
expect "  also with a SELECT" is_refused 1 "CREATE TABLE past $versioned AUTO SELECT 1 AS id" "Leave AUTO out"
expect "  unlike others" run 1 "CREATE TABLE past $versioned PARTITIONS 2; ALTER TABLE past ADD PARTITION PARTITIONS 1"

# overtaken FIRST SECOND TEXT: node1 has checked the second statement before it applies the first one, of node2. It refuses the second.
must run 1 "CREATE TABLE gate (id INT PRIMARY KEY)"
is_waiting() { sql 1 "SELECT 1 FROM information_schema.PROCESSLIST WHERE INFO LIKE '${1:0:12}%' AND STATE NOT IN ('', 'starting', 'init', 'checking permissions')" | grep -q .; }
overtaken() {
    local second
    session_open gate 1
    is_silent session gate "LOCK TABLES t.gate WRITE" && run 2 "INSERT INTO gate SELECT COUNT(*) FROM gate; $1" || return 1
    is_refused 1 "SET wsrep_sync_wait = 0; $2" "$3" &
    second=$!
    wait_until 5 is_waiting "$2"
    session_close gate
    wait "$second"
}
must run 1 "CREATE TABLE a (id INT PRIMARY KEY); CREATE TRIGGER stamp BEFORE INSERT ON a FOR EACH ROW DO 0; CREATE ROLE guest; GRANT guest TO ann@localhost"
expect "DROP TRIGGER after a rename of its table is refused" overtaken "RENAME TABLE a TO b" "DROP TRIGGER stamp" "Repeat the statement"
must run 1 "DROP TRIGGER stamp"
expect "  and then works" on_both "SELECT COUNT(*) FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA = 't'" 0
expect "SET DEFAULT ROLE after a DROP ROLE is refused" overtaken "DROP ROLE guest" "SET DEFAULT ROLE guest FOR ann@localhost" "Grant it"
must run 1 "CREATE ROLE \`it's\`; GRANT \`it's\` TO ann@localhost; SET DEFAULT ROLE \`it's\` FOR ann@localhost"
expect "  and works for a granted one" on_both "SELECT default_role FROM mysql.user WHERE user = 'ann'" "it's"

views() { echo "SELECT COUNT(*) FROM information_schema.TABLES WHERE TABLE_SCHEMA = 't' AND TABLE_NAME = 'v'"; }
must run 1 "CREATE VIEW v AS SELECT 1"
must on_both "$(views)" 1
must chmod 0 "$(node_dir 2)/data/t/v.frm"
expect "DROP VIEW IF EXISTS is refused where its file cannot be read" is_refused 2 "DROP VIEW IF EXISTS v" "cannot read the view's file"
log_mark 2
must run 1 "DROP VIEW IF EXISTS v, missing"
expect "  and stalls such a node" wait_until 30 log_adds 2 "It is applied again until it succeeds"
must chmod 660 "$(node_dir 2)/data/t/v.frm"
expect "  until it has dropped the view too" on_both "$(views)" 0

must run 1 "SET GLOBAL log_output = 'TABLE', GLOBAL general_log = ON"
expect "a log table that is in use cannot be dropped" refused 1580 1 "DROP TABLE mysql.general_log"
expect "  and all nodes keep it" on_both "SHOW TABLES FROM mysql LIKE 'general_log'" general_log
must run 1 "SET GLOBAL general_log = OFF"

must run 1 "CREATE TABLE p (id INT PRIMARY KEY); CREATE TABLE w (id INT PRIMARY KEY, n INT); INSERT INTO p VALUES (1), (2); INSERT INTO w VALUES (1, 0), (2, 0);
    CREATE TABLE c (id INT PRIMARY KEY, p INT, x INT, y INT AS (x + 1) VIRTUAL, KEY (y), FOREIGN KEY (p) REFERENCES p (id) ON DELETE CASCADE);
    INSERT INTO c (id, p, x) VALUES (1, 1, 1), (2, 2, 2); CREATE TRIGGER gone AFTER UPDATE ON w FOR EACH ROW DELETE FROM p WHERE id = NEW.id"
must run 2 "SET wsrep_sync_wait = 15; DO (SELECT 1 FROM w LIMIT 1); FLUSH LOCAL TABLES"
must run 1 "UPDATE w SET n = 1"
expect "an update whose trigger's deletion cascades is applied" on_both "SELECT CONCAT(SUM(n), (SELECT COUNT(*) FROM c)) FROM w" 20
expect_same "no DDL has failed on one node only" "[]" "$(status 1 lockstep_ddl_mismatches)"
