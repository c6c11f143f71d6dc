# Without patches a generated column gets its node's settings on all nodes, and a write under other ones is refused.
# shellcheck shell=bash source=test/cluster/lib.sh
export LOCKSTEP_SERVER_PATCHES=no
. "$(dirname "$0")/lib.sh"
test_begin
NODE_CNF=$(printf '%s\n' log-slave-updates server-id=1 wsrep-gtid-mode=ON wsrep-gtid-domain-id=7)
must cluster_start 2
# Only for a table with a key USING HASH do the appliers of MariaDB 10.11 compute a stored column again.
must sql 1 "CREATE DATABASE t; USE t; CREATE USER plain$IDENTIFIED; GRANT ALL ON t.* TO plain;
    CREATE TABLE part (id INT PRIMARY KEY, k TEXT UNIQUE, g DECIMAL(40, 30) AS (id / 7) STORED);
    CREATE TABLE found (id INT PRIMARY KEY, k TEXT UNIQUE, g INT AS (CONCAT('a', CHAR(10), id) RLIKE '^a.') STORED);
    CREATE TABLE twice (id INT PRIMARY KEY, g VARCHAR(20) AS (CONCAT('/', 2 * id)) STORED);
    CREATE TABLE feeder (id INT PRIMARY KEY); CREATE TRIGGER feeds AFTER INSERT ON feeder FOR EACH ROW INSERT INTO part (id) VALUES (NEW.id);
    CREATE PROCEDURE adds() INSERT INTO part (id) VALUES (1); CREATE PROCEDURE sets() SET div_precision_increment = 0;
    CREATE PROCEDURE sets_by_text() EXECUTE IMMEDIATE CONCAT('SET div_precision', '_increment = 0')"
on() { sql "$1" "USE t; $2"; }
both() { echo "$(on 1 "$1" | xargs)/$(on 2 "SET wsrep_sync_wait = 1; $1" | xargs)"; }
add() { echo "INSERT INTO $1 (id) VALUES (${2:-1})"; }
# The other delimiter makes one query of it all.
is_refused() { client 1 --delimiter=// t <<<"$1//" 2>&1 | grep "^ERROR 1180 .*no node has changed.*${2:-new connection}" >/dev/null; }

for before in "SET div_precision_increment = 0;" "SET @a = 1, @@SESSION.\`div_precision_increment\` := 0;" "CALL sets();" "CALL sets_by_text();" \
    "DO 0; SET STATEMENT div_precision_increment = 0 FOR" "LOCK TABLES part WRITE; SET STATEMENT div_precision_increment = 0 FOR"; do
    expect "refused: $before" is_refused "$before $(add part)"
done
expect "so is a trigger's write" is_refused "SET STATEMENT div_precision_increment = 0 FOR $(add feeder)"
expect "and a procedure's" is_refused "DO 0; SET STATEMENT div_precision_increment = 0 FOR CALL adds()"
expect "and CREATE TABLE ... SELECT" is_refused "SET div_precision_increment = 0; CREATE TABLE copy (id INT PRIMARY KEY, g DOUBLE AS (id / 7) STORED) SELECT 1 id"
is_copy_refused() { on 1 "$1 CREATE TABLE copy (PRIMARY KEY (id)) SELECT 1 id" 2>&1 | grep "^ERROR 1180 .*Create the table first" >/dev/null; }
expect "and one whose table would get the session's options" is_copy_refused "SET innodb_compression_default = ON;"
expect "  or the statement's" is_copy_refused "SET STATEMENT innodb_compression_default = ON FOR"
expect "and a write under another setting" is_refused "SET default_regex_flags = DOTALL; $(add found)"
expect_same "no node has changed" "0 0/0 0" "$(both "SELECT COUNT(*) FROM part; SELECT COUNT(*) FROM found; SHOW TABLES LIKE 'copy'")"

expect "a column that reads no setting takes any" on 1 "SET div_precision_increment = 0, default_regex_flags = DOTALL; $(add twice)"
expect "a division takes other settings" on 1 "SET old_mode = '', @div_precision_increment = 0; $(add part 2)"
expect "SET STATEMENT ends with its statement" on 1 "SET STATEMENT div_precision_increment = 0 FOR SELECT 1 / 7; $(add part 3)" >/dev/null

for i in 1 2; do must on $i "FLUSH LOCAL TABLES; SET div_precision_increment = 0; SELECT id FROM part LIMIT $((i - 1)); DO 0" >/dev/null && must on 1 "$(add part 1$i)"; done
expect_same "a reader's precision does not stay with the open table" "0/0" "$(both "SELECT COUNT(*) FROM part WHERE ABS(g - id / 7) > 0.001")"

must client 1 --user=plain --comments t <<<"SET /*!999999 GLOBAL */ div_precision_increment = 0; DO 0"
expect "a text that only looks like SET GLOBAL stops no other connection" on 1 "$(add part 4)"
must on 1 "SET GLOBAL default_regex_flags = DOTALL; DO 0"
expect "after SET GLOBAL the write is refused" is_refused "$(add found)" "option file"
must node_stop 1
must node_start 1 --default-regex-flags=DOTALL
must on 1 "$(add found)"
expect_same "after a restart all nodes compute with that value" 1/1 "$(both "SELECT g FROM found")"

after_failure() { client 1 --force --batch --skip-column-names t 2>/dev/null <<<"ALTER TABLE twice ADD id INT; $1"; }
expect_same "failed DDL leaves its session in the node's own GTID domain" "0 0" "$(after_failure "SELECT @@gtid_domain_id, @@gtid_seq_no" | xargs)"
expect_same "  and with its error" 1060 "$(after_failure "SHOW ERRORS" | cut -f2)"
expect_same "  also in the binary protocol" "0 0 0 0" "$("$LS_ROOT/test/cluster/server/failed_prepared.py" "$(node_dir 1)/sock" "ALTER TABLE t.twice ADD id INT" | xargs)"

expect "a view under the sql_mode of SET STATEMENT is refused" \
    is_refused "SET STATEMENT sql_mode = ORACLE FOR CREATE VIEW joined AS SELECT CONCAT(g, NULL) c FROM twice" "SET SESSION"
if [ -n "$(on 1 "SHOW VARIABLES LIKE 'character_set_collations'")" ]; then
    own="SET STATEMENT character_set_collations = 'utf8mb4=utf8mb4_bin' FOR"
    expect "a collation that SET STATEMENT leaves open is refused" is_refused "$own CREATE TABLE open (c CHAR(3) CHARSET utf8mb4)" "SET SESSION"
    expect "  also for a database" is_refused "$own CREATE DATABASE open CHARSET utf8mb4" "SET SESSION"
    must on 1 "SET SESSION character_set_collations = 'utf8mb4=utf8mb4_bin'; CREATE TABLE open (c CHAR(3) CHARSET utf8mb4)"
    expect_same "  and SET SESSION works" utf8mb4_bin/utf8mb4_bin \
        "$(both "SELECT collation_name FROM information_schema.columns WHERE table_schema = 't' AND table_name = 'open'")"
fi
