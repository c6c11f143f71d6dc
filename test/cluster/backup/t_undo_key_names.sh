# shellcheck shell=bash
# `lockstepctl undo` tells foreign keys apart that InnoDB lists under one name, as MariaDB 12.1 does with most of them.
# Earlier series do so in a database with a long file name, behind which they cut the key's name off.
# shellcheck source=test/cluster/backup/undo.sh
. "$(dirname "$0")/backup/undo.sh"
test_begin
must cluster_start 2

db="\`$(printf '+%.0s' {1..37})\`"
commit 1 "CREATE DATABASE $db; USE $db;
    CREATE TABLE p1 (i INT PRIMARY KEY, v INT); CREATE TABLE p2 (j INT, k INT, PRIMARY KEY (j, k));
    CREATE TABLE c1 (id INT PRIMARY KEY, a INT, CONSTRAINT fk_same_name_1 FOREIGN KEY (a) REFERENCES p1 (i) ON DELETE CASCADE);
    CREATE TABLE c2 (id INT PRIMARY KEY, b INT, c INT,
        CONSTRAINT fk_same_name_2 FOREIGN KEY (b, c) REFERENCES p2 (j, k) ON DELETE CASCADE);
    INSERT INTO p1 VALUES (1, 0); INSERT INTO p2 VALUES (1, 1); INSERT INTO c1 VALUES (1, 1); INSERT INTO c2 VALUES (1, 1, 1)"
expect_same "InnoDB lists two keys under one name" "2 1" \
    "$(sql 1 "SELECT CONCAT(COUNT(*), ' ', COUNT(DISTINCT ID)) FROM information_schema.INNODB_SYS_FOREIGN WHERE ID LIKE '@002b%'")"

expect "the insert of a parent without children is undone" undoes "$db.p1" "INSERT INTO $db.p1 VALUES (2, 0)"
expect "also with a key of two columns" undoes "$db.p2" "INSERT INTO $db.p2 VALUES (1, 2)"
commit 1 "INSERT INTO $db.p2 VALUES (3, 4)"
parent=$seqno
commit 1 "INSERT INTO $db.c2 VALUES (2, 3, 4)"
expect "a parent that has got a child stays, with that child" refuses "$db.c2" "child" "$parent"
