# repair makes a table with a unique key USING HASH equal, or refuses it before any change.
# shellcheck shell=bash source=test/cluster/lib/scrub.sh
. "$(dirname "$0")/lib/scrub.sh"
test_begin
must with_plugin
must cluster_start 3
must sql 1 "CREATE DATABASE t; CREATE TABLE t.links (url TEXT NOT NULL UNIQUE, v INT NOT NULL); INSERT INTO t.links VALUES ('a', 1), ('b', 2);
    CREATE TABLE t.keyed (id INT PRIMARY KEY, url TEXT UNIQUE, v INT); CREATE TABLE t.named (id INT NOT NULL UNIQUE, url TEXT UNIQUE, v INT);
    INSERT INTO t.keyed VALUES (1, 'a', 1), (2, 'b', 2); INSERT INTO t.named SELECT * FROM t.keyed"
for table in links keyed named; do must alone 3 "UPDATE t.$table SET v = 9 WHERE url = 'a'"; done
expect "without a primary key it is refused" repairs 4 t.links
expect "  with the cause" ctl_said "unique key USING HASH and no primary key"
expect_same "  and nothing has changed" 11 "$(sql 3 "SELECT SUM(v) FROM t.links")"
must sql 1 "ALTER TABLE t.links ADD PRIMARY KEY (url(100))"
expect "with a key of any kind it is repaired" repairs 0 t.links t.keyed t.named
expect "  and the nodes are equal" tables_equal "1 2 3" t.links t.keyed t.named
