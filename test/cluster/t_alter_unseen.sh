#!/bin/bash
# lockstepctl alter refuses a change whose result the definition would not show: after an interruption, nodes that have
# made it could not be told from the others.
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
expect "and the reason is named" ctl_said "that the definition does not show exactly"
expect "so is a rebuild with another emoji as default" ctl_exits 4 1 alter t.r "MODIFY v VARCHAR(9) DEFAULT '👎', FORCE"
expect "and one with a FLOAT default that prints alike" \
    ctl_exits 4 1 alter t.f "MODIFY f FLOAT DEFAULT 1.0000002, FORCE" --method=fenced
expect_same "the row is unchanged" 1 "$(ask 2 "SELECT e + 0 FROM t.r")"
expect "a rebuild alone is made" ctl_exits 0 1 alter t.r FORCE
expect "with a comment, so is the new order" ctl_exits 0 1 alter t.r "$reorder, COMMENT 'reordered'"
for i in 1 2; do
    expect_same "node$i has it" "👍 2" "$(ask "$i" "SELECT e, e + 0 FROM t.r")"
done
