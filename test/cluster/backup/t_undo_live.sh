# shellcheck shell=bash
# `lockstepctl undo` on tables that are in use: later writes stay, conflicts are listed, and harmless DDL is no obstacle.
# shellcheck source=test/cluster/backup/undo.sh
. "$(dirname "$0")/backup/undo.sh"
test_begin
must cluster_start 2
conflicts=$LS_WORK/conflicts.json
run() { commit 1 "USE t; $1"; }
blunder() { run "$1" && mistake=$seqno; }
undo() { ctl_exits 0 1 undo "$mistake" --yes "$@"; }
undo_rest() { rm -f "$conflicts" && undo --skip-conflicts "$conflicts" "$@"; }
# both_have WANTED QUERY
both_have() {
    local i
    for i in 1 2; do values_are '=' "$1" "$(sql $i "SET wsrep_sync_wait=15; USE t; $2" | xargs)" || return 1; done
}
listed() { python3 -c 'import json, sys; print(*sorted((r["before"] or r["after"])["id"] for r in map(json.loads, sys.stdin)))' <"$conflicts"; }

commit 1 "CREATE DATABASE t; USE t; CREATE TABLE orders (id INT PRIMARY KEY, price INT, tax INT, hits INT DEFAULT 0,
        seen TIMESTAMP(6) DEFAULT '2020-01-01' ON UPDATE NOW(6), code INT UNIQUE);
    INSERT INTO orders (id, price, tax, code) SELECT seq, seq, NULLIF(seq % 3, 2), seq FROM seq_1_to_1000"
blunder "UPDATE orders SET price = 0, tax = 0"
commit 2 "UPDATE t.orders SET hits = 1 WHERE id % 100 = 7"
ruined=$(dump 1 t.orders)
expect "a later write to another column is no conflict" undo
expect "and stays, with its timestamp" both_have "1000 10 10" \
    "SELECT SUM(price = id AND tax <=> NULLIF(id % 3, 2)), SUM(hits), SUM(seen > '2020-01-01') FROM orders"
expect "the undo can be undone" ctl_exits 0 1 undo "$(status 1 wsrep_last_committed)" --yes
expect_same "exactly" "$ruined" "$(dump 2 t.orders)"

commit 2 "UPDATE t.orders SET price = -1 WHERE id % 50 = 0; DELETE FROM t.orders WHERE id = 1"
expect "true conflicts are refused, with an offer" refuses t.orders "add --skip-conflicts FILE" "$mistake"
expect "a dry run lists them" undo_rest --dry-run
expect_same "all" "1 $(seq -s ' ' 50 50 1000)" "$(listed)"
expect "a file is not overwritten" ctl_exits 3 1 undo "$mistake" --yes --skip-conflicts "$conflicts"
expect "the rest is undone" undo_rest --json
expect "and the conflicts are counted" ctl_json 'j["undone"] and j["conflict_count"] == 21'
expect "they stay as they are" both_have "979 20 999" "SELECT SUM(price = id), SUM(price = -1), COUNT(*) FROM orders"
expect_same "only its owner reads the file" 600 "$(stat -c %a "$conflicts")"

blunder "DELETE FROM orders WHERE id <= 300"
run "INSERT INTO orders (id, code) VALUES (5, NULL), (2000, 150), (2001, 300)"
expect "keys that were taken since are conflicts too" undo_rest
expect_same "of these rows" "5 150 300" "$(listed)"
expect "and no others" both_have 999 "SELECT COUNT(*) FROM orders"
expect "an undo that could change nothing is refused" refuses t.orders "Every row conflicts" "$mistake" --skip-conflicts "$LS_WORK/none"
expect "and leaves no file" test ! -e "$LS_WORK/none"
blunder "UPDATE orders SET code = NULL WHERE id BETWEEN 401 AND 450"
run "UPDATE orders SET code = 420 WHERE id = 5"
must undo_rest
expect "the same for an UPDATE" both_have "$(listed)" "SELECT id FROM orders WHERE code IS NULL"

run "CREATE TABLE twice (id INT PRIMARY KEY, st CHAR(9)); INSERT INTO twice VALUES (1, 'new'), (2, 'new'), (3, 'new')"
blunder "BEGIN; UPDATE twice SET st = 'paid'; UPDATE twice SET st = 'shipped' WHERE id < 3; DELETE FROM twice WHERE id = 3; COMMIT"
run "UPDATE twice SET st = 'paid' WHERE id = 1; INSERT INTO twice VALUES (3, 'paid')"
must undo_rest
expect "a row that conflicts keeps its earlier changes too" both_have "paid new paid" "SELECT st FROM twice"
expect_same "which are listed" "1 1 3 3" "$(listed)"

run "UPDATE orders SET price = id, hits = 0"
blunder "UPDATE orders SET price = 0"
must session_open holder 1
must session holder "BEGIN; UPDATE t.orders SET hits = hits WHERE id = 2"
ctl_exits 4 1 undo "$mistake" --yes &
is_waiting() { sql 1 "SHOW ENGINE INNODB STATUS" | grep -q "LOCK WAIT"; }
must wait_until 60 is_waiting
commit 2 "UPDATE t.orders SET tax = 8 WHERE id = 1000"
expect "a write on another node aborts a running undo" wait $!
expect "which says where to run it" ctl_said "on the node that takes the writes"
must session holder ROLLBACK
writers=()
for i in 1 2; do
    while [ ! -e "$LS_WORK/stop" ]; do
        echo "UPDATE t.orders SET hits = hits + 1 WHERE id = $((RANDOM % 500 + 400)); SELECT ROW_COUNT();"
        sleep 0.01
    done | client 1 --force --unbuffered -N >"$LS_WORK/hits$i" 2>/dev/null &
    writers+=($!)
    must wait_until 60 test -s "$LS_WORK/hits$i"
done
expect "it succeeds while clients of its node write the rows" undo
touch "$LS_WORK/stop"
wait "${writers[@]}"
expect "and no acknowledged write is lost" both_have "999 $(cat "$LS_WORK"/hits? | grep -cx 1)" "SELECT SUM(price = id), SUM(hits) FROM orders"

run "CREATE TABLE tied (id INT PRIMARY KEY, price INT, n INT, most INT, note TEXT UNIQUE, total INT AS (price * n) STORED,
        twice INT AS (total * 2), size INT AS (LENGTH(note)), KEY (twice), KEY (size), CHECK (price <= most));
    INSERT INTO tied (id, price, n, most) SELECT seq, 5, 2, 9 FROM seq_1_to_4"
blunder "UPDATE tied SET price = 0"
run "UPDATE tied SET n = 3 WHERE id = 1; UPDATE tied SET most = 1 WHERE id = 2; UPDATE tied SET note = 'abc' WHERE id = 3"
must undo_rest
expect_same "columns of one expression or CHECK conflict" "1 2" "$(listed)"
expect "generated columns and their indexes are right" both_have "3 4 3 t.tied check status OK" \
    "SELECT id FROM tied FORCE INDEX (twice) WHERE twice = 20 AND total = 10; SELECT id FROM tied WHERE size = 3; CHECK TABLE tied EXTENDED"
expect "so is the hash index" refused 1062 2 "UPDATE t.tied SET note = 'abc' WHERE id = 4"

blunder "DELETE FROM tied WHERE id = 4"
commit 2 "UPDATE t.orders SET tax = 9 WHERE id = 2; UPDATE t.orders SET tax = 9 WHERE id = 3"
expect "a table that matches nothing is named" refuses t.tied "table t.order matches no table" "$mistake-$seqno" --table t.tied --table t.order
must ctl_exits 4 1 undo "$mistake-$seqno" --table 't.*'
expect "a range names the sessions before it asks" ctl_said "^node2 +[0-9]+ +2 +$((seqno - 1)) +UPDATE"

run "CREATE TABLE user (id INT PRIMARY KEY, a INT) PARTITION BY RANGE (id) (PARTITION p VALUES LESS THAN (9));
    INSERT INTO user VALUES (1, 1), (2, 2); CREATE DATABASE o; CREATE TABLE o.c (a INT PRIMARY KEY, CONSTRAINT c CHECK (a > 0)); CREATE USER u;
    CREATE TABLE urls (id INT PRIMARY KEY, url TEXT); INSERT INTO urls VALUES (1, 'a'), (2, 'b')"
blunder "BEGIN; DELETE FROM user; DELETE FROM urls WHERE id = 1; UPDATE urls SET url = 'c'; COMMIT"
run "CREATE TABLE bak LIKE user; CREATE TABLE bak2 SELECT * FROM user; CREATE VIEW v AS SELECT * FROM user; CREATE INDEX i ON user (a);
    ALTER TABLE user ADD PARTITION (PARTITION q VALUES LESS THAN (99)); ALTER USER u ACCOUNT LOCK; ALTER TABLE o.c DROP CONSTRAINT c;
    ALTER TABLE urls ADD UNIQUE (url); CREATE TABLE newer (id INT PRIMARY KEY REFERENCES urls (id) ON DELETE CASCADE)"
expect "DDL that leaves the columns is no obstacle" undo
expect "and new indexes have the rows" both_have "1 2 a b" "SELECT a FROM user FORCE INDEX (i); SELECT url FROM urls"
for url in a b; do expect "a hash index too: $url" refused 1062 1 "INSERT INTO t.urls VALUES (9, '$url')"; done

run "CREATE TABLE parent (id INT, b INT DEFAULT 0, PRIMARY KEY (id, b));
    CREATE TABLE child (id INT PRIMARY KEY, p INT, b INT DEFAULT 0, FOREIGN KEY (p, b) REFERENCES parent (id, b) ON DELETE CASCADE ON UPDATE CASCADE)"
blunder "INSERT INTO parent (id) VALUES (1), (2), (3)"
run "INSERT INTO child (id, p) VALUES (1, 2)"
expect "an undo that would cascade is refused" refuses t.parent "id=2, b=0 has child rows" "$mistake"
must undo_rest
expect "rows without children are removed" both_have "2 2" "SELECT id FROM parent; SELECT p FROM child"
expect "a DELETE without foreign key checks is undone" undoes t.parent "SET foreign_key_checks = 0; DELETE FROM t.parent"
blunder "UPDATE parent SET id = 7"
must undo --ignore-cascades
expect "children follow a key back" both_have "2 2" "SELECT id FROM parent; SELECT p FROM child"
blunder "DELETE FROM parent"
expect "a cascade that can have run is refused, with a way on" refuses t.parent "cannot show whether.*--ignore-cascades" "$mistake"
expect "which says what it leaves" eval "undo --ignore-cascades && ctl_said 'do not come back'"
expect "the parent is back" both_have "2 0" "SELECT id FROM parent; SELECT COUNT(*) FROM child"
run "CREATE TABLE tree (id INT PRIMARY KEY, up INT, CONSTRAINT up FOREIGN KEY (up) REFERENCES tree (id) ON DELETE CASCADE)"
expect "a tree is removed from its leaves" undoes t.tree "INSERT INTO t.tree VALUES (1, NULL), (2, 1), (3, 2)"
blunder "INSERT INTO tree VALUES (1, NULL), (2, 1); DELETE FROM tree WHERE id = 1"
run "ALTER TABLE tree DROP CONSTRAINT up"
expect "a dropped key to the table itself is noticed" refuses t.tree "dropped a foreign key" "$mistake"

run "CREATE TABLE audit (what VARCHAR(9), n INT); INSERT INTO audit VALUES ('GONE', 1), ('gone', 1), ('gone', 1), (NULL, NULL);
    CREATE TRIGGER d AFTER DELETE ON user FOR EACH ROW INSERT INTO audit VALUES ('gone', 1)"
expect "a trigger's rows leave a table without a key" undoes t.audit "DELETE FROM t.user"
expect "its duplicates are reverted" undoes t.audit "UPDATE t.audit SET n = 2"
run "DELETE FROM audit; INSERT INTO audit SELECT 'same', 1 FROM seq_1_to_250"
expect "and put back" undoes t.audit "DELETE FROM t.audit"
expect "but not twice" refuses t.audit "exists again" "$seqno"

run "CREATE TABLE big (id INT PRIMARY KEY, n INT, b LONGBLOB); INSERT INTO big VALUES (1, 1, REPEAT('x', 13 << 20))"
sum=$(sql 1 "SELECT n, MD5(b) FROM t.big" | xargs)
blunder "UPDATE big SET n = 2, b = REPEAT('y', 9 << 20)"
expect "values near max_allowed_packet are undone" undo
expect "exactly" both_have "$sum" "SELECT n, MD5(b) FROM big"
expect "the nodes are equal" ctl_exits 0 1 verify t
