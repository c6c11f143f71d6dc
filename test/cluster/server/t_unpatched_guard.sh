# Without patches a node loads its audit plugin, and refuses the writes that would stay on it. It takes no writes without that plugin.
# shellcheck shell=bash source=test/cluster/lib/prevent.sh
export LOCKSTEP_SERVER_PATCHES=no
. "$(dirname "$0")/lib/prevent.sh"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t"

fails() {
    ! run 1 "$1" >"$LS_WORK/answer" 2>&1 && grep -q "^ERROR $2" "$LS_WORK/answer" && return 0
    cat "$LS_WORK/answer"
    return 1
}
everywhere() { values_are '=' "$1 $1" "$(run 1 "SET wsrep_sync_wait = 15; $2") $(run 2 "SET wsrep_sync_wait = 15; $2")"; }
tables() { echo "SELECT COUNT(*) FROM information_schema.TABLES WHERE TABLE_SCHEMA = 't' AND TABLE_NAME = '$1'"; }

expect "the plugin runs" everywhere ACTIVE "SELECT PLUGIN_STATUS FROM information_schema.PLUGINS WHERE PLUGIN_NAME = 'lockstep_guard'"
expect "and is not stored" everywhere 0 "SELECT COUNT(*) FROM mysql.plugin"
must sql 1 "INSTALL SONAME 'lockstep_status'"
expect "the status plugin can be installed beside it" everywhere ON "SELECT 'ON' FROM information_schema.PLUGINS WHERE PLUGIN_NAME = 'lockstep'"

# ---- other storage engines ----
for node in 1 2; do must run $node "SET wsrep_on = OFF; CREATE TABLE m (id INT) ENGINE=MyISAM"; done
must run 1 "CREATE TABLE i (id INT PRIMARY KEY); INSERT INTO i VALUES (1);
    CREATE TABLE fired LIKE i; CREATE TRIGGER copies AFTER INSERT ON fired FOR EACH ROW INSERT INTO m VALUES (NEW.id)"
for statement in "INSERT INTO m VALUES (1)" "INSERT DELAYED INTO m VALUES (1)" "INSERT INTO fired VALUES (1)" "LOCK TABLES m WRITE"; do
    expect "refused: $statement" fails "$statement" "1180 .*Table 't.m' is not in InnoDB"
done
printf '%s;\n' "LOCK TABLES m WRITE" "INSERT INTO m VALUES (1)" BEGIN "INSERT INTO i VALUES (2)" "INSERT INTO m VALUES (2)" COMMIT |
    client 1 --force t 2>/dev/null
expect "a client that goes on leaves no row" everywhere 0 "SELECT COUNT(*) FROM m"
expect "and its transaction ends alike on all nodes" tables_equal "1 2" t.i
expect "reads, repairs and temporary tables pass" run 1 "DO (SELECT COUNT(*) FROM m); REPAIR LOCAL TABLE m; CREATE TEMPORARY TABLE x ENGINE=MyISAM SELECT * FROM i"

# ---- statements that the server does not replicate ----
must run 1 "CREATE PROCEDURE p() COMMENT 'old' DO 1"
run 1 "ALTER PROCEDURE p COMMENT 'new'" 2>/dev/null
expect "ALTER PROCEDURE is replicated or refused" everywhere "$(run 1 "SELECT comment FROM mysql.proc WHERE name = 'p'")" "SELECT comment FROM mysql.proc WHERE name = 'p'"
printf '7\n' >"$LS_WORK/rows.txt"
must run 1 "SET binlog_format = STATEMENT; LOAD DATA LOCAL INFILE '$LS_WORK/rows.txt' INTO TABLE i; INSERT INTO i VALUES (CRC32(UUID()) % 999 + 9)"
expect "a session's binlog_format does not count" tables_equal "1 2" t.i

# ---- CREATE TABLE ... SELECT ----
expect "a partitioned one is refused" fails "CREATE TABLE parts PARTITION BY HASH (id) PARTITIONS 2 SELECT 1 id" "1180 .*Create the table first"
expect "and so is one in MEMORY" fails "CREATE TABLE parts ENGINE=MEMORY SELECT * FROM i" "1180 "
expect "no node has them" everywhere 0 "$(tables parts)"
must run 1 "CREATE TABLE old SELECT * FROM i; CREATE OR REPLACE TABLE old SELECT 5 id"
expect "a refused replacement" fails "CREATE OR REPLACE TABLE old PARTITION BY HASH (id) SELECT * FROM i" "1180 .*Create the table first"
expect "keeps its table" everywhere 5 "SELECT id FROM old"
for failure in "1062:(id INT PRIMARY KEY) SELECT 1 id FROM i" "1060:SELECT 1 id, 2 id"; do
    must run 1 "CREATE OR REPLACE TABLE old (id INT)"
    expect "a replacement fails with ${failure%%:*}" fails "CREATE OR REPLACE TABLE old ${failure#*:}" "${failure%%:*}"
    expect "and all nodes drop the table" eventually everywhere 0 "$(tables old)"
done
must run 1 "CREATE FUNCTION f() RETURNS INT RETURN 1; CREATE TABLE counted (n INT PRIMARY KEY); INSERT INTO counted VALUES (0)"
must client 1 --delimiter=// t <<<"CREATE OR REPLACE FUNCTION f() RETURNS INT BEGIN UPDATE counted SET n = n + 1; RETURN 1; END//"
expect "one whose function writes is refused" fails "CREATE TABLE once (v INT PRIMARY KEY) SELECT f() v FROM i" "1180 .*Create the table first"
expect "before it writes" everywhere 0 "SELECT n FROM counted"

# ---- failed statements of which InnoDB takes other rows back ----
must run 1 "CREATE TABLE loaded (id INT PRIMARY KEY)"
goes_on() { printf '%s;\n' "$@" COMMIT | client 1 --force t 2>"$LS_WORK/answer"; }
goes_on "SET unique_checks = 0, foreign_key_checks = 0, autocommit = 0" "INSERT INTO loaded VALUES (1), (2)" "INSERT INTO loaded VALUES (3), (3)" "INSERT INTO loaded VALUES (4)"
expect "an import with a failed statement does not commit" grep -q "^ERROR 1180 .*unique_checks=1" "$LS_WORK/answer"
expect "on any node" everywhere 0 "SELECT COUNT(*) FROM loaded"
goes_on BEGIN "INSERT INTO loaded VALUES (1)" "SAVEPOINT own" "no statement" "INSERT INTO loaded VALUES (1)"
expect "the client's own savepoint does no harm" everywhere 1 "SELECT COUNT(*) FROM loaded"
must run 1 "CREATE TRIGGER saves AFTER INSERT ON loaded FOR EACH ROW SAVEPOINT inner_one"
goes_on BEGIN "INSERT INTO loaded VALUES (2)" "INSERT INTO loaded VALUES (3), (4), (1)"
expect "that of a failed statement's trigger does" grep -q "^ERROR 1180 .*set a savepoint" "$LS_WORK/answer"
expect "and no node has its rows" everywhere 1 "SELECT COUNT(*) FROM loaded"
goes_on "SET autocommit = 0" "LOCK TABLES loaded WRITE" "INSERT INTO loaded VALUES (2)" "INSERT INTO loaded VALUES (3), (4), (1)"
expect "also under LOCK TABLES" grep -q "^ERROR 1180 .*set a savepoint" "$LS_WORK/answer"
expect "and no node has those rows" everywhere 1 "SELECT COUNT(*) FROM loaded"

# ---- drops that the server does not announce ----
must run 1 "CREATE SEQUENCE hidden INCREMENT BY 0; CREATE TEMPORARY TABLE hidden (id INT); DROP SEQUENCE hidden"
expect "all nodes drop a sequence behind a temporary table" everywhere 0 "$(tables hidden)"
is_marked() { grep -q "^ddl:" "$(node_dir 1)/data/grastate.dat"; }
must run 1 "CREATE TABLE old (id INT PRIMARY KEY)"
must wait_until 20 eval '! is_marked'
must session_open reader 1
must session reader "BEGIN; SELECT * FROM t.old"
run 1 "CREATE OR REPLACE TABLE old (PRIMARY KEY (id)) SELECT 1 id" &
replacer=$!
expect "a replacement is recorded before its drop" wait_until 20 is_marked
session_close reader
expect "  and succeeds" wait $replacer
expect "  after which the record goes" wait_until 20 eval '! is_marked'

# ---- RSU ----
must sql 1 "CREATE USER plain$IDENTIFIED; GRANT ALL ON t.* TO plain"
client 1 --user=plain --force t <<<"SET wsrep_OSU_method = RSU; ALTER TABLE loaded ADD n INT;" 2>/dev/null
expect "an account cannot change one node alone" everywhere 0 "SELECT COUNT(n) FROM loaded"

# ---- cascades into history ----
must run 1 "CREATE TABLE parent (id INT PRIMARY KEY); INSERT INTO parent VALUES (1), (2);
    CREATE TABLE child (id INT PRIMARY KEY, p INT, FOREIGN KEY (p) REFERENCES parent (id) ON UPDATE CASCADE) WITH SYSTEM VERSIONING;
    INSERT INTO child VALUES (1, 1)"
expect "a cascade into a versioned table is refused" is_refused 1 "UPDATE parent SET id = 3 WHERE id = 1" "Change the child rows first"
expect "and the advice works" run 1 "UPDATE child SET p = 2; UPDATE parent SET id = 3 WHERE id = 1"
expect "with equal versions" is_equal child

# ---- a node that lacks the plugin ----
must node_stop 2
mkdir "$LS_WORK/none"
must node_start 2 --plugin-dir="$LS_WORK/none"
run 2 "INSERT INTO i VALUES (3)" 2>"$LS_WORK/answer"
expect "a node without the plugin takes no writes" grep -q "^ERROR 1180 .*lockstep_status.so into the server's plugin_dir" "$LS_WORK/answer"
cp "$(dirname "$PROVIDER")/lockstep_status.so" "$LS_WORK/none/"
chmod -R a+rX "$LS_WORK/none"
expect "until it gets that file" wait_until 40 eval 'run 2 "INSERT INTO i VALUES (3)" 2>/dev/null'
