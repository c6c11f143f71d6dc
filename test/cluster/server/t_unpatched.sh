# With server.patches=no, writers of different keys do not conflict, a node follows SET GLOBAL, log_bin gets the setting
# that it needs, and a power cut of all nodes loses no acknowledged commit.
# shellcheck shell=bash source=test/cluster/lib/digests.sh
. "$(dirname "$0")/lib/digests.sh"
test_begin
node_options "server.patches=no"
must with_plugin
must cluster_start_on_disks 3 700
# The first name is encoded in its file's name, and the server reserves the second.
tables=("t.\`größe+1\`" "t.\`con\`" t.child)
must sql 1 "SET NAMES utf8mb4; CREATE DATABASE t; CREATE TABLE t.parent (i INT PRIMARY KEY, v INT); INSERT INTO t.parent VALUES (1, 0);
    CREATE TABLE ${tables[0]} (k VARCHAR(40) PRIMARY KEY); CREATE TABLE ${tables[1]} LIKE ${tables[0]};
    CREATE TABLE t.child (k VARCHAR(40) PRIMARY KEY, p INT DEFAULT 1, FOREIGN KEY (p) REFERENCES t.parent (i))"
must keys_table 1 t.k
write_rows() {
    local n table
    for n in $(seq 60); do
        for table in "${tables[@]}"; do echo "INSERT INTO $table (k) VALUES ('$1-$n');"; done
    done | client "$1" --default-character-set=utf8mb4
}
write_on_all() {
    local i pids=() failed=
    for i in 1 2 3; do
        write_rows $i &
        pids+=($!)
    done
    for i in "${pids[@]}"; do wait "$i" || failed=yes; done
    [ -z "$failed" ]
}
expect "writers of different keys meet no conflict" write_on_all
expect "each table's definition was read" eval "! any_log_says 'Cannot read (the definition|information_schema)'"

must sql 1 "CREATE TABLE t.texts (i INT PRIMARY KEY, u TEXT); INSERT INTO t.texts VALUES (1, '')"
as_text() { sql 1 "SET binlog_format = STATEMENT; UPDATE t.texts SET u = $1" 2>&1; }
expect "a session's binlog_format does not count" as_text "UUID()"
expect "  so the nodes get its rows" tables_equal "1 2 3" t.texts

must sql 1 "CREATE SEQUENCE t.s INCREMENT BY 0"
for default in "UUID()" "RAND()" "NEXTVAL(t.s)"; do
    expect "a new column from $default is refused" grep -q "^ERROR 1180 .*Each node would fill column d" \
        <<<"$(sql 1 "ALTER TABLE t.texts ADD d CHAR(40) DEFAULT $default" 2>&1)"
done
must sql 1 "CREATE TABLE t.drawn (i INT PRIMARY KEY DEFAULT NEXTVAL(t.s), v INT)"
# The node reads a new table's definition a moment later, which would be the first use of its sequence.
expect_same "the nodes have the same definitions" none "$(verdict 1)"
for statement in "INSERT INTO t.drawn VALUES (-1, 0)" "UPDATE t.drawn SET v = IFNULL(LASTVAL(t.s), 7)"; do
    must sql 1 "FLUSH LOCAL TABLES"
    expect "a first use of a sequence does not commit on one node" refused 1213 1 "$statement"
    expect "  and can be repeated" sql 1 "$statement"
    expect "  for all nodes" tables_equal "1 2 3" t.drawn
done
expect "a new column is not refused for an empty table, nor is the advice" sql 1 "CREATE TABLE t.empty (i SERIAL); ALTER TABLE t.empty ADD d CHAR(40) DEFAULT UUID();
    ALTER TABLE t.texts ADD d CHAR(40); UPDATE t.texts SET d = UUID(); ALTER TABLE t.texts ALTER d SET DEFAULT UUID()"
expect "nor can LOCK TABLES pass the check" grep -q "^ERROR 1180 .*UNLOCK TABLES first" <<<"$(sql 1 "LOCK TABLES t.texts WRITE; ALTER TABLE t.texts ADD e CHAR(40) DEFAULT UUID()" 2>&1)"
expect "a dump cannot drop the accounts" grep -q "^ERROR 1180 .*mysql schema" <<<"$(sql 1 "DROP TABLE IF EXISTS mysql.roles_mapping" 2>&1)"

is_writer() { [ "$(status "$1" lockstep_writer)" = ON ]; }
for first in 1 2 3; do ! is_writer $first || break; done
must is_writer "$first"
must sql "$first" "SET GLOBAL read_only = ON"
other_writes() { is_writer $((first % 3 + 1)) || is_writer $(((first + 1) % 3 + 1)); }
expect "another node takes over from a writer that is read-only" wait_until 10 other_writes
must sql "$first" "SET GLOBAL read_only = OFF"

LOAD_GTIDS=yes
for i in 1 2 3; do load_start "a$i" $i t.k; done
for i in 1 2 3; do must load_grows "a$i"; done
must sql 2 "CREATE VIEW t.v AS SELECT 1; ALTER TABLE t.parent ADD w INT; UPDATE t.parent SET w = 7"
must order_note
must power_cut 1 2 3
for i in 1 2 3; do load_stop "a$i"; done
log_mark 1 2 3
node_launch 1
node_launch 2
node_launch 3 --innodb-flush-log-at-trx-commit=0
for i in 1 2 3; do must node_wait $i 90; done
for i in 1 2 3; do expect "nothing acknowledged by node$i is lost" nothing_lost "a$i" 1 t.k; done
expect "the same rows everywhere" tables_equal "1 2 3" t.k t.parent t.child
expect "in the same history, and not behind" order_kept "1 2 3" a{1,2,3}
expect "without an SST" came_back_by_ist 1 2 3

flushes() { [ "$(sql 3 "SELECT @@innodb_flush_log_at_trx_commit")" = 1 ]; }
expect "a node with log_bin syncs InnoDB at each commit" flushes
expect "and says why" log_says 3 "is 1 now, because log_bin is on and this node runs without patches"
must sql 3 "SET GLOBAL innodb_flush_log_at_trx_commit = 2"
expect "also after that is set back" wait_until 10 flushes
