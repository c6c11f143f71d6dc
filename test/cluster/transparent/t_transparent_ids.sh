# shellcheck shell=bash
# With cluster.transparent ids are consecutive. A statement whose generated id another node has taken gets error 1213, and changes
# no row of that node; other duplicates are as on a single server. TRANSPARENT=no shows what fails without the switch.
# shellcheck source=test/cluster/lib/transparent.sh
. "$(dirname "$0")/lib/transparent.sh"
node_options "cluster.transparent=${TRANSPARENT:-yes}"
needs_patches "cluster.transparent"
test_begin
must with_plugin
must cluster_start 2
must sql 1 "CREATE DATABASE d; CREATE TABLE d.gate (id INT PRIMARY KEY); INSERT INTO d.gate VALUES (1)"
must client 1 --delimiter=// -e "CREATE FUNCTION d.held(v INT) RETURNS INT NO SQL BEGIN UPDATE d.gate SET id = id; RETURN v; END"
on() { sql "$1" "SET wsrep_sync_wait = 15; USE d; $2"; }
rows() { on "$1" "SELECT IFNULL(GROUP_CONCAT(id, ':', v ORDER BY id, v), 'none') FROM t"; }
renew() { on 1 "CREATE OR REPLACE TABLE t $1"; }
PLAIN="(id INT AUTO_INCREMENT PRIMARY KEY, v INT, UNIQUE (v))"

must renew "$PLAIN"
must on 1 "INSERT INTO t (v) VALUES (1), (2), (3)"
must on 2 "INSERT INTO t (v) VALUES (4), (5)"
must on 1 "INSERT INTO t (v) VALUES (6)"
expect_same "ids are consecutive, across nodes" 1:1,2:2,3:3,4:4,5:5,6:6 "$(rows 2)"
must renew "$PLAIN"
must on 2 "SET auto_increment_increment = 10, auto_increment_offset = 5; INSERT INTO t (v) VALUES (1), (2); INSERT INTO t (v) VALUES (3)"
expect_same "a session's own step is honoured" 5:1,15:2,25:3 "$(rows 1)"

must renew "$PLAIN"
must on 1 "INSERT INTO t (v) VALUES (1), (2)"
expect "a duplicate in another index is one" refused 1062 1 "INSERT INTO d.t (v) VALUES (1)"
expect "also if its value is the generated id" refused 1062 1 "INSERT INTO d.t VALUES (-1, 4); INSERT INTO d.t (v) VALUES (4)"
expect "so is a given id" refused 1062 1 "BEGIN; INSERT INTO d.t VALUES (NULL, 8), (2, 9)"
expect "and one from SET INSERT_ID" refused 1062 1 "SET INSERT_ID = 1; INSERT INTO d.t (v) VALUES (7)"
must on 1 "BEGIN; INSERT IGNORE INTO t VALUES (NULL, 1), (2, 7); INSERT INTO t (v) VALUES (2) ON DUPLICATE KEY UPDATE v = 3; COMMIT"
expect_same "IGNORE and ON DUPLICATE KEY UPDATE work on those" -1:4,1:1,2:3 "$(rows 2)"

must session_open a 1
must session_open keeper 1
must is_silent session a "USE d"
waits() { [ "$(sql 1 "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE INFO LIKE '%d.gate%' AND ID != CONNECTION_ID()")" = 1 ]; }
# overtaken STATEMENT OTHER: node1 runs the statement up to held(), and applies node2's before it goes on. Sets $answer.
overtaken() {
    session keeper "BEGIN; SELECT id FROM d.gate FOR UPDATE" >/dev/null && session_send a "$1" && wait_until 30 waits &&
        on 2 "$2" && on 1 "SELECT 1" >/dev/null && session keeper ROLLBACK && answer=$(session_answer a)
}
has_lost() { [[ $answer = "ERROR 1213 "* ]] || ! say "    the answer is '$answer'"; }

while IFS='|' read -r -u 3 kind definition; do
    for statement in "INSERT INTO t (v) VALUES (1), (held(2))" "INSERT IGNORE INTO t (v) VALUES (1), (held(2))" \
        "REPLACE INTO t (v) VALUES (1), (held(2))" "INSERT INTO t (v) VALUES (1), (held(2)) ON DUPLICATE KEY UPDATE v = 0"; do
        must renew "$definition"
        must is_silent session a "BEGIN"
        must overtaken "$statement" "INSERT INTO t (id, v) VALUES (2, 9)"
        [ "$kind" != "an id without a unique index" ] || answer+=$(session a COMMIT)
        expect "$kind: $statement loses" has_lost
        must is_silent session a COMMIT
        expect_same "  and leaves only the other row" "2:9 2:9" "$(rows 1) $(rows 2)"
    done
done 3<<'TABLES'
a primary key|(id INT AUTO_INCREMENT PRIMARY KEY, v INT)
a second index|(v INT PRIMARY KEY, filler CHAR(9), id BIGINT UNSIGNED AUTO_INCREMENT UNIQUE)
partitions|(id MEDIUMINT AUTO_INCREMENT PRIMARY KEY, v INT) PARTITION BY HASH (id) PARTITIONS 3
versions|(id SMALLINT AUTO_INCREMENT PRIMARY KEY, v INT) WITH SYSTEM VERSIONING
a DOUBLE|(id DOUBLE AUTO_INCREMENT PRIMARY KEY, v INT)
an id without a unique index|(id INT AUTO_INCREMENT, v INT, PRIMARY KEY (id, v)) PARTITION BY HASH (v) PARTITIONS 2
TABLES

must renew "$PLAIN"
must overtaken "INSERT IGNORE INTO t (v) VALUES (1), ((SELECT id + 1 FROM d.gate FOR UPDATE))" "INSERT INTO t VALUES (2, 9)"
expect_same "an autocommit is retried, with new ids" "2:9,3:1,4:2." "$(rows 2).$answer"
returning="INSERT INTO t (v) VALUES (1), (held(2)) RETURNING id"
for statement in "$returning" "EXECUTE IMMEDIATE '$returning'"; do
    for taken in 1 2; do # a BF abort; a duplicate
        must renew "$PLAIN"
        must overtaken "$statement" "INSERT INTO t VALUES ($taken, 9)"
        expect "but not one that has returned an id: $statement" has_lost
    done
done
must renew "$PLAIN"
must on 1 "CREATE PROCEDURE add_two() $returning"
must overtaken "CALL add_two()" "INSERT INTO t VALUES (1, 9)"
expect "a procedure loses too" has_lost
expect_same "  and works at its next call" "$(session a "CALL add_two()" | xargs)" "$(on 2 "SELECT id FROM t WHERE v < 9 ORDER BY id" | xargs)"

must renew "$PLAIN"
must on 1 "INSERT INTO t VALUES (-5, 1); CREATE TRIGGER slow AFTER DELETE ON t FOR EACH ROW DO held(0)"
must is_silent session a "BEGIN"
must overtaken "REPLACE INTO t (v) VALUES (1)" "INSERT INTO t VALUES (1, 9)"
expect "a REPLACE loses whose id is taken while it deletes another row" has_lost
expect_same "  and leaves both rows" -5:1,1:9 "$(rows 1)"

must renew "(id INT AUTO_INCREMENT, v INT, PRIMARY KEY (id, v))"
must is_silent session a "BEGIN; INSERT INTO t (v) VALUES (1)"
must on 1 "INSERT INTO t (v) VALUES (2)"
expect_silent "without a unique index, inserts of one node do not conflict" session a COMMIT
expect_same "  and have their own ids" 1:1,2:2 "$(rows 2)"

# Of so many tables, some have the same hash modulo 64.
must on 1 "$(printf 'CREATE TABLE t%d (id INT AUTO_INCREMENT, day INT, PRIMARY KEY (id, day));' 0 {10..20} 99)"
must is_silent session a "BEGIN; INSERT INTO t0 (day) VALUES (1)"
must on 2 "$(printf 'INSERT INTO t%d (day) VALUES (1);' {10..20} 99)"
must on 1 "SELECT 1 FROM t99 INTO @applied"
expect_silent "nor do those of another node into other tables" session a COMMIT

for value in no yes; do
    must renew "(id INT AUTO_INCREMENT, v INT, PRIMARY KEY (id, v))"
    must is_silent session a "BEGIN; INSERT INTO t (v) VALUES (1)"
    must is_silent session keeper "BEGIN; UPDATE d.gate SET id = id + 1"
    must transparent_set "$value" 1 2
    must on 2 "INSERT INTO t (v) VALUES (2)"
    answer=$(session a COMMIT)
    expect "such a transaction loses if the switch changes to $value meanwhile" has_lost
    expect_silent "  and others go on" session keeper COMMIT
done
