# shellcheck shell=bash disable=SC2016 # backticks are SQL
# The statements that doctor gives for a table without a key number its rows alike, although each node has them in another order.
# shellcheck source=test/cluster/lib/doctor.sh
. "$(dirname "$0")/lib/doctor.sh"
without_switch
test_begin
export TZ=CET-1CEST,M3.5.0,M10.5.0/3
must cluster_start 2
must sql 1 "CREATE DATABASE d"
must session_open a 1
must session a "SET NAMES utf8mb4, time_zone = '+00:00', sql_mode = ''"
utf8() { client 1 --default-character-set=utf8mb4 "$@"; }

# crossed TABLE FIRST SECOND: node1 has the first rows before the second ones, and node2 behind them.
crossed() {
    must is_silent session a "BEGIN; INSERT INTO $1 VALUES $2"
    must utf8 -e "SET time_zone = '+00:00', sql_mode = ''; INSERT INTO $1 VALUES $3"
    must sql 2 "SET wsrep_sync_wait = 15; SELECT 1" >/dev/null
    must is_silent session a COMMIT
}
add_key() { ctl_exits 0 2 doctor --key-sql "$1" && client 1 <"$LS_WORK/ctl.out"; }
keyed_alike() { add_key "$1" && tables_equal "1 2" "$1"; }

must sql 1 "CREATE TABLE d.people (name TEXT)"
crossed d.people "('alice')" "('bob')"
follow primary-key "" 'run the statements that `lockstepctl doctor --key-sql DB.TABLE` prints' add_key d.people
must sql 1 "DELETE FROM d.people WHERE name = 'alice'"
expect_same "a DELETE then removes the same row on the other node" bob "$(sql 2 "SET wsrep_sync_wait = 1; SELECT * FROM d.people")"

count=0
while IFS='|' read -r -u 3 definition first second; do
    table=d.t$((++count))
    must sql 1 "CREATE TABLE $table $definition"
    crossed $table "$first, $first" "$second, $second"
    expect "$definition: $first and $second" keyed_alike $table
done 3<<'CASES'
(v VARCHAR(9), c CHAR(3) CHARSET utf16) CHARSET utf8mb4|('a', 'e'), ('b ', 'e'), ('c', 'é')|('A', 'e'), ('b', 'e'), ('c', 'e')
(v LONGBLOB)|(CONCAT(REPEAT('x', 300000), 1))|(CONCAT(REPEAT('x', 300000), 2))
(a TEXT, b TEXT, FULLTEXT (a))|(NULL, ''), ('x', 'yz')|('', NULL), ('xy', 'z')
(v FLOAT)|(1.0000001), (0)|(1.0000002), (-1e-60)
(v TIMESTAMP NULL)|('2024-10-27 00:30'), (0)|('2024-10-27 01:30'), (NULL)
(e ENUM('', 'a'), g POINT, b BIT(9), i INET6)|(0, NULL, 1, '::'), (2, POINT(1, 1), 1, '::')|(1, NULL, 1, '::'), (2, POINT(1, 2), 1, '::')
(row_id INT, g INT AS (row_id + 1) INVISIBLE, KEY (g))|(2)|(1)
(id INT AUTO_INCREMENT, v INT, KEY (id))|(NULL, 1)|(NULL, 2)
(p INT NOT NULL, q INT NOT NULL) PARTITION BY LIST (p) SUBPARTITION BY KEY (Q) (PARTITION a VALUES IN (1), PARTITION b VALUES IN (2))|(1, 1), (2, 1)|(1, 2), (2, 2)
CASES

odd='d.`it'\''s.ü```'
must utf8 -e "CREATE TABLE $odd ("'`a;``b` INT)'
crossed "$odd" "(1)" "(2)"
expect "names stay names" add_key "$odd"

must sql 1 "CREATE TABLE d.resumed (v INT)"
crossed d.resumed "(1)" "(2)"
for lines in 2 4; do
    must ctl_exits 0 1 doctor --key-sql d.resumed
    must client 1 < <(head -n $lines "$LS_WORK/ctl.out")
done
expect "an interrupted run is continued" keyed_alike d.resumed

must sql 1 "CREATE TABLE d.busy (k VARCHAR(40), n INT DEFAULT 0, p INT DEFAULT 1, FOREIGN KEY (p) REFERENCES d.t8 (id));
    INSERT INTO d.t8 VALUES (1000, 0); ALTER TABLE d.busy ALTER p SET DEFAULT 1000"
for i in 1 2; do
    must sql $i "SET GLOBAL wsrep_auto_increment_control = OFF; SET GLOBAL auto_increment_increment = 7, GLOBAL auto_increment_offset = $((i + 2))"
    load_start w$i $i d.busy
done
must ctl_exits 0 1 doctor --key-sql d.busy
while read -r -u 3 statement; do
    must load_grows w2
    must is_silent session a "${statement%;}"
    must eventually sql 2 "UPDATE d.busy SET n = n + 1 LIMIT 3"
done 3<"$LS_WORK/ctl.out"
must load_grows w1
for i in 1 2; do load_stop w$i; done
expect "the nodes stay equal under writers on both" eventually tables_equal "1 2" d.busy
for i in 1 2; do expect "writer $i has lost nothing" nothing_lost w$i $((3 - i)) d.busy; done

refuses() { ctl_exits "$1" 1 doctor --key-sql "$2" && ctl_said "$3" && [ ! -s "$LS_WORK/ctl.out" ]; }
must sql 1 "CREATE TABLE d.nullable (p INT) PARTITION BY HASH (p); CREATE TABLE d.versioned (a INT) WITH SYSTEM VERSIONING;
    INSERT INTO d.versioned VALUES (1)"
expect "an unknown table is named" refuses 2 d.nothing "no table d.nothing"
expect "a table with a key is refused" refuses 4 d.busy "has a key already"
expect "so is a key that would forbid NULL" refuses 4 d.nullable "NOT NULL column first"
must sql 1 "ALTER TABLE d.nullable MODIFY p INT NOT NULL"
expect "until the column does" keyed_alike d.nullable
expect "a system-versioned table is refused" refuses 4 d.versioned "system_versioning_alter_history=KEEP FOR"
follow primary-key "" "Make existing columns the key" sql 1 \
    "SET STATEMENT system_versioning_alter_history=KEEP FOR ALTER TABLE d.versioned ADD PRIMARY KEY (a)"
expect "definitions and rows are equal" ctl_exits 0 1 verify d
