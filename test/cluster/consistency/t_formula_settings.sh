# A stored or indexed generated column has equal values on all nodes, whichever session has opened its table. A write under other settings is refused.
# node3 has other values in its option file.
# shellcheck shell=bash source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
test_begin
must cluster_prepare 3
must node_start 1 --wsrep-new-cluster
must node_start 2
must node_start 3 --div-precision-increment=12 --default-regex-flags=DOTALL
# Only for a table with a key USING HASH do the appliers of MariaDB 10.11 compute a stored column again.
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE part (id INT PRIMARY KEY, k TEXT UNIQUE, g DECIMAL(40, 30) AS (id / 7) STORED);
    CREATE TABLE found (id INT PRIMARY KEY, k TEXT UNIQUE, g INT AS (CONCAT('a', CHAR(10), id) RLIKE '^a.') STORED);
    CREATE TABLE hashed (id INT PRIMARY KEY, k TEXT UNIQUE, g CHAR(41) AS (PASSWORD(id)) STORED);
    CREATE TABLE cased (id INT PRIMARY KEY, k TEXT UNIQUE, g VARCHAR(64) AS (COLLATION(CONVERT(id USING utf8mb4))) STORED);
    CREATE TABLE indexed (id INT PRIMARY KEY, g DECIMAL(40, 30) AS (id / 7) VIRTUAL, KEY (g)) PARTITION BY HASH (id) PARTITIONS 2;
    CREATE TABLE twice (id INT PRIMARY KEY, g INT AS (2 * id) STORED)"
other="div_precision_increment = 0, default_regex_flags = DOTALL, old_passwords = 1 /*M!110200 , character_set_collations = 'utf8mb4=utf8mb4_bin' */"
tables="part found hashed cased"
each() { for table in $tables; do echo "${1//TABLE_NAME/$table};"; done; }
id=0
# is_alike NODE: a row that it adds to each table has the usual values on all nodes.
is_alike() {
    local wanted=${2:-"0.142857142000000000000000000000 0 41 1"} node found
    id=$((id + 7))
    run "$1" "SET wsrep_sync_wait = 15; $(each "INSERT INTO TABLE_NAME (id) VALUES ($id + 1)") DO 0" || return 1
    for node in 1 2 3; do
        found=$(run $node "SET wsrep_sync_wait = 15; SELECT MOD(part.g, 1), found.g, LENGTH(hashed.g), cased.g = COLLATION(CONVERT(id USING utf8mb4))
            FROM part JOIN found USING (id) JOIN hashed USING (id) JOIN cased USING (id) WHERE id = $id + 1" | xargs)
        [ "$found" = "$wanted" ] || { echo "node$node has $found" && return 1; }
    done
}

# Without patches, the first write after such a statement is refused on a node that has not used these tables yet.
must is_alike 1
for opening in "SELECT id FROM TABLE_NAME" "SHOW CREATE TABLE TABLE_NAME" "PREPARE s FROM 'SELECT 1 FROM TABLE_NAME'" "ALTER TABLE TABLE_NAME COMMENT 'changed'" "ANALYZE TABLE TABLE_NAME"; do
    for i in 1 2; do
        must run $i "SET wsrep_sync_wait = 15; FLUSH LOCAL TABLES; SET $other; $(each "$opening") DO 0" >/dev/null
    done
    expect "a session's settings do not stay after $opening" is_alike 1
done
expect "all nodes compute with the origin's option file" is_alike 3 "0.142857142857142857000000000000 1 41 1"
expect "  and then with their own again" is_alike 2

if has_patches; then advice="SET SESSION div_precision_increment=4"; else advice="new connection"; fi
for table in part indexed; do
    expect "a write to $table under another precision is refused" is_refused 1 "SET div_precision_increment = 0; INSERT INTO $table (id) VALUES (2)" "$advice"
done
expect "  also under SET STATEMENT" is_refused 1 "SET STATEMENT div_precision_increment = 0 FOR UPDATE part SET id = -id" "$advice"
expect "so is one under other flags" is_refused 1 "SET default_regex_flags = DOTALL; INSERT INTO found (id) VALUES (2)" ""
expect "a column that reads no setting takes any" run 1 "SET $other; INSERT INTO twice (id) VALUES (1)"

if has_patches; then
    expect "the advice works" run 1 "SET div_precision_increment = 0; SELECT id INTO @id FROM part LIMIT 1; $advice; INSERT INTO part (id) VALUES (2)"
    must run 1 "FLUSH LOCAL TABLES; LOCK TABLES part WRITE; SET div_precision_increment = 0; INSERT INTO part (id) VALUES (3); UNLOCK TABLES"
    expect "a table that DDL has opened under LOCK TABLES takes no write" is_refused 1 \
        "LOCK TABLES part WRITE; SET div_precision_increment = 0; ALTER TABLE part COMMENT 'locked'; $advice; INSERT INTO part (id) VALUES (4)" "UNLOCK TABLES"
    must sql 1 "SET GLOBAL div_precision_increment = 0"
    expect "after SET GLOBAL a write is refused" is_refused 1 "INSERT INTO part (id) VALUES (5)" "$advice"
    must sql 1 "SET GLOBAL div_precision_increment = 4"
fi
must run 2 "FLUSH LOCAL TABLES"
must run 1 "BEGIN; INSERT INTO twice (id) VALUES (2); SAVEPOINT s; INSERT INTO cased (id) VALUES (2); COMMIT"
expect "later writes are alike" is_alike 1
expect "all nodes have the same rows" tables_equal "1 2 3" t.part t.found t.hashed t.cased t.twice
