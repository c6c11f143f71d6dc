#!/bin/bash
# A change that the definition may not show runs online or fenced only if it leaves the content alone: nodes that have made it
# could not be told from nodes that were down or interrupted.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/ctl.sh
. "$(dirname "$0")/ctl.sh"
# shellcheck source=test/cluster/alter.sh
. "$(dirname "$0")/alter.sh"
test_begin
must cluster_start 2
must client 1 --default-character-set=utf8mb4 -e "CREATE DATABASE t CHARSET utf8mb4 COLLATE utf8mb4_bin;
    CREATE TABLE t.post (id INT PRIMARY KEY); INSERT INTO t.post VALUES (1);
    CREATE TABLE t.r (id INT PRIMARY KEY, post INT, e ENUM('👍','👎') NOT NULL, v VARCHAR(9) DEFAULT '👍',
        FOREIGN KEY (post) REFERENCES t.post (id));
    INSERT INTO t.r (id, post, e) VALUES (1, 1, '👍');
    CREATE TABLE t.f (id INT PRIMARY KEY, f FLOAT DEFAULT 1.0000001)"

reorder="MODIFY e ENUM('👎','👍') NOT NULL"
expect "a new order of emoji is refused" ctl_exits 4 1 alter t.r "$reorder"
expect "and the reason is named" ctl_said "may not show which nodes have made it.*new COMMENT"
expect "so is a rebuild with another emoji as default" ctl_exits 4 1 alter t.r "MODIFY v VARCHAR(9) DEFAULT '👎', FORCE"
expect "and one with a FLOAT default that prints alike" \
    ctl_exits 4 1 alter t.f "MODIFY f FLOAT DEFAULT 1.0000002, FORCE" --method=fenced
expect_same "the row is unchanged" 1 "$(ask 2 "SELECT e + 0 FROM t.r")"
expect "a rebuild alone is made" ctl_exits 0 1 alter t.r FORCE
expect "with a comment, so is the new order" ctl_exits 0 1 alter t.r "$reorder, COMMENT 'reordered'"
for i in 1 2; do
    expect_same "node$i has it" "👍 2" "$(ask "$i" "SELECT e, e + 0 FROM t.r")"
done

say "  with a node that is down"
dated="id INT PRIMARY KEY, ts TIMESTAMP NULL, d DATE AS (DATE(ts)) STORED"
must sql 1 "USE t; CREATE TABLE dated ($dated); CREATE TABLE texts ($dated, x TEXT, FULLTEXT a (x), FULLTEXT b (x));
    CREATE TABLE parts ($dated) PARTITION BY HASH (id) PARTITIONS 2;
    CREATE TABLE child ($dated, p INT COMMENT 'why?', CONSTRAINT up FOREIGN KEY (p) REFERENCES post (id));
    CREATE TABLE orphan (id INT PRIMARY KEY, p INT, q INT, CONSTRAINT former FOREIGN KEY (p) REFERENCES post (id));
    ALTER TABLE orphan DROP FOREIGN KEY former;
    CREATE TABLE counted (id INT AUTO_INCREMENT PRIMARY KEY); INSERT INTO counted VALUES (1)"
# MariaDB 11 computes the column again when it applies a row, so each node writes its own.
for i in 1 2; do
    for table in dated texts parts child; do
        must ask "$i" "SELECT 1 FROM t.counted WHERE id = 0; SET wsrep_on=OFF, time_zone='+13:00';
            INSERT INTO t.$table (id, ts) VALUES (1, '2024-01-02 00:00')"
    done
done
must node_stop 2

is_refused() { ctl_exits 4 1 alter "$@" && ctl_said "may not show which nodes have made it"; }
made_by() { ctl_exits 0 1 alter "${@:2}" --json && ctl_json "j['method'] == '$1'"; }
is_planned() { ctl_exits 0 1 alter "$@" --dry-run && ctl_said "is altered on every node at once"; }
parent="(p) REFERENCES t.post (id)"
expect "a rebuild that computes a stored column is refused" is_refused t.texts FORCE
expect "so is the same column again" is_refused t.dated "MODIFY d DATE AS (DATE(ts)) STORED, FORCE"
expect "the same partitions" is_refused t.parts "PARTITION BY HASH (id) PARTITIONS 2"
expect "a foreign key that may exist" is_refused t.child "ADD CONSTRAINT up FOREIGN KEY IF NOT EXISTS $parent"
expect "one that comes back with its index" is_refused t.child "DROP FOREIGN KEY up, DROP KEY up, ADD CONSTRAINT up FOREIGN KEY $parent"
expect "and a counter behind another option" is_refused t.counted "ENGINE=InnoDB AUTO_INCREMENT=500" --method=fenced
expect "an index in place of a foreign key's implicit one is refused" is_refused t.r "ADD INDEX (post)"
expect "also if it is dropped first" is_refused t.child "DROP KEY up, ADD KEY up (p), FORCE"
expect "once the foreign key is gone, a copy replaces its index" made_by copy t.orphan "ADD INDEX former (p)"
expect "another index shows" is_planned t.r "ADD INDEX (v)"
expect "a copy sets the counter" made_by copy t.counted "AUTO_INCREMENT=100000, FORCE"
expect "a rebuild needs no other change" is_planned t.dated FORCE
expect "a new foreign key shows, whatever its name" is_planned t.child "ADD CONSTRAINT fk_default FOREIGN KEY $parent"
expect "also without one" is_planned t.child "ADD FOREIGN KEY $parent"
expect "or in place of another" is_planned t.child "DROP FOREIGN KEY up, ADD CONSTRAINT other FOREIGN KEY $parent"
expect "so does a dropped one" is_planned t.child "DROP FOREIGN KEY up, FORCE"
expect "and a new comment" is_planned t.texts "FORCE, COMMENT 'rebuilt'"

log_mark 2
must node_start 2
expect "the node returns by IST" came_back_by_ist 2
expect "a rebuild in place keeps stored columns" made_by online t.dated FORCE
expect "also by storage engine" made_by online t.child "ENGINE = InnoDB"
expect_same "with their values" "2024-01-02 2024-01-02" "$(ask 2 "SELECT dated.d, child.d FROM t.dated, t.child")"
expect "a table without them is rebuilt behind a fence too" ctl_exits 0 1 alter t.r FORCE --method=fenced
expect "the nodes have the same rows" ctl_exits 0 1 verify
expect "and the counter" defined 2 t.counted "AUTO_INCREMENT=1000[0-9]{2} "
must sql 1 "ALTER TABLE t.orphan ADD INDEX wider (p, q)"
for i in 1 2; do
    expect "node$i keeps the explicit index beside a wider one" defined "$i" t.orphan 'KEY .former. '
done
