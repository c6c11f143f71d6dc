# A default mariadb-dump of a database with a sequence works and loads again, also if a column's default draws from it.
# With such a default MariaDB 11.8 refuses the load, and doctor's advice helps.
# The session replicates its writes after such a lock, however that has ended.
# shellcheck shell=bash disable=SC2016 # backticks are doctor's
# shellcheck source=test/cluster/doctor.sh
. "$(dirname "$0")/doctor.sh"
[ "${PATCHES:-}" != no ] || test_skip "a node without patches refuses the lock"
test_begin
must with_plugin
must cluster_start 2
must sql 1 "CREATE DATABASE shop; USE shop; CREATE SEQUENCE s; CREATE TABLE item (id BIGINT PRIMARY KEY DEFAULT NEXTVAL(s));
    CREATE TABLE part (id BIGINT PRIMARY KEY DEFAULT NEXTVAL(s), item BIGINT REFERENCES item (id)); CREATE VIEW v AS SELECT id FROM item;
    CREATE TABLE split (id BIGINT PRIMARY KEY) PARTITION BY HASH (id) PARTITIONS 2; CREATE TABLE note (id SERIAL);
    CREATE TRIGGER noted AFTER INSERT ON item FOR EACH ROW INSERT INTO note VALUES ()"
draw() { sql "$1" "USE shop; $(printf 'INSERT INTO %s () VALUES ();' item part) INSERT INTO split VALUES (NEXTVAL(s))"; }
ids() { sql "$1" "USE shop; SELECT COUNT(DISTINCT id) FROM (SELECT id FROM item UNION ALL SELECT id FROM part UNION ALL SELECT id FROM split) a"; }
dump() { in_space "$1" mariadb-dump --defaults-file="$(node_dir "$1")/my.cnf" --user root --socket "$(node_dir "$1")/sock" shop >"$LS_WORK/shop.sql"; }
must draw 2
must draw 1

consult() { examine_files 1; }
if [[ $(sql 1 "SELECT VERSION()") = 10.* ]]; then
    locked_insert=OK
    must consult
    expect "doctor has no warning of dumps" no_finding sequence-dumps
else
    locked_insert="ERROR 1100"
    before=$(ids 1)
    expect "a default dump works" dump 1
    expect "but does not load" grep -q "ERROR 1100" <<<"$(client 1 shop <"$LS_WORK/shop.sql" 2>&1)"
    advised sequence-dumps "The database shop has a column whose default" 'without its lines that begin with `LOCK TABLES`'
    expect "it loads without them" client 1 shop < <(sed '/^LOCK TABLES/d' "$LS_WORK/shop.sql")
    expect_same "with all rows" "$before" "$(ids 2)"
    advised sequence-dumps "error 1100" '`skip-add-locks` into the group `[mariadb-dump]`'
    for i in 1 2; do printf '%s\n' "[mariadb-dump]" skip-add-locks >>"$(node_dir $i)/my.cnf"; done
    cured
fi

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
