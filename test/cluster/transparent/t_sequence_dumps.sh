# A default mariadb-dump of a database with a sequence works and loads again, also if a column's default draws from it.
# The session replicates its writes after such a lock, however that has ended.
# shellcheck shell=bash source=test/cluster/lib/doctor.sh
. "$(dirname "$0")/lib/doctor.sh"
[ "${PATCHES:-}" != no ] || test_skip "a node without patches refuses the lock"
test_begin
must with_plugin
must cluster_start 2
must sql 1 "CREATE DATABASE shop; USE shop; CREATE SEQUENCE s; CREATE TABLE item (id BIGINT PRIMARY KEY DEFAULT NEXTVAL(s));
    CREATE TABLE part (id BIGINT PRIMARY KEY DEFAULT NEXTVAL(s), item BIGINT REFERENCES item (id)); CREATE VIEW v AS SELECT id FROM item;
    CREATE TABLE split (id BIGINT PRIMARY KEY DEFAULT NEXTVAL(s)) PARTITION BY HASH (id) PARTITIONS 2; CREATE TABLE note (id SERIAL);
    CREATE TRIGGER noted AFTER INSERT ON item FOR EACH ROW INSERT INTO note VALUES ()"
draw() { sql "$1" "USE shop; $(printf 'INSERT INTO %s () VALUES ();' item part) INSERT INTO split VALUES (NEXTVAL(s))"; }
ids() { sql "$1" "USE shop; SELECT COUNT(DISTINCT id) FROM (SELECT id FROM item UNION ALL SELECT id FROM part UNION ALL SELECT id FROM split) a"; }
dump() { in_space "$1" mariadb-dump --defaults-file="$(node_dir "$1")/my.cnf" --user root --socket "$(node_dir "$1")/sock" shop >"$LS_WORK/shop.sql"; }
must draw 2
must draw 1

must examine_files 1
expect "doctor has no warning of dumps" no_finding sequence-dumps
locked_insert="ERROR 1100" # outside a dump
[[ $(sql 1 "SELECT VERSION()") != 10.* ]] || locked_insert=OK

for node in 1 2; do
    before=$(ids $node)
    expect "a plain dump works on node$node" dump $node
    must sql 1 "DROP DATABASE shop; CREATE DATABASE shop"
    expect "and loads" client 1 shop <"$LS_WORK/shop.sql"
    for i in 1 2; do expect "node$i draws from the loaded sequence" draw $i; done
    expect_same "no value comes twice" $((before + 6)) "$(ids 2)"
done

must session_open locker 1
must session_open other 1
# replicates_after STATEMENTS ANSWER
replicates_after() {
    local notes answer
    notes=$(sql 2 "SELECT COUNT(*) FROM shop.note")
    answer=$(session locker "USE shop; $1; UNLOCK TABLES; INSERT INTO note VALUES (); SELECT 'OK'")
    expect "$1 gives $2" grep -q "^$2" <<<"${answer%%$'\n'*}"
    expect "  and the next write is replicated" test "$(sql 2 "SELECT COUNT(*) FROM shop.note")" -gt "$notes"
}
replicates_after "LOCK TABLES s READ" OK
replicates_after "LOCK TABLES part WRITE; INSERT INTO part () VALUES ()" "$locked_insert"
replicates_after "LOCK TABLES v WRITE" OK
replicates_after "LOCK TABLES s READ; DO NEXTVAL(s)" "ERROR 1099"
replicates_after "LOCK TABLES s WRITE" "ERROR 1235"
replicates_after "LOCK TABLES note READ, s WRITE" "ERROR 1235"
replicates_after "LOCK TABLES s READ, absent READ" "ERROR 1146"
must session other "LOCK TABLES shop.part WRITE"
expect "a table's lock keeps no other node from drawing" sql 2 "INSERT INTO shop.split VALUES (NEXTVAL(shop.s))"
replicates_after "DO NEXTVAL(s)" OK
must session other "LOCK TABLES shop.split WRITE"
replicates_after "SET STATEMENT max_statement_time = 0.2 FOR LOCK TABLES s READ, split READ" "ERROR 1969"
must session other "UNLOCK TABLES"
expect "the nodes are equal" tables_equal "1 2" shop.item shop.part shop.split shop.note
