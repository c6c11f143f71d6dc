# A restore gives a table the values that SHOW CREATE TABLE does not print, and names the rows that it cannot bring back.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
test_begin
must cluster_start 2
in_shop() { client "$1" --default-character-set=utf8mb4 --batch --skip-column-names -e "SET wsrep_sync_wait = 15; USE shop; $2"; }
must client 1 --default-character-set=utf8mb4 <<'SQL'
CREATE DATABASE shop CHARSET utf8mb4 COLLATE utf8mb4_bin;
USE shop;
CREATE TABLE members (id INT PRIMARY KEY, e ENUM('👍', 'a,''b', '?', '👎', 'é') NOT NULL DEFAULT '👎', s SET('x', '😀', '😎') DEFAULT 'x,😎',
    w ENUM('é', 'a😀') CHARSET utf16 DEFAULT 'a😀', l ENUM('é', '?') CHARSET latin1 DEFAULT 'é', b ENUM('a', X'FF80') CHARSET binary DEFAULT X'FF80',
    hidden ENUM('a', '😀') INVISIBLE DEFAULT '😀');
CREATE TABLE defaults (id INT PRIMARY KEY, x VARCHAR(9) DEFAULT ('?' COLLATE utf8mb4_bin), tied CHAR(1) DEFAULT 'é' CHECK (tied <> x),
    `a``default` VARCHAR(9) DEFAULT 'a😀''' COMMENT 'why? é', c CHAR(4) CHARSET utf16 DEFAULT '😀', raw VARBINARY(4) DEFAULT X'FF0080');
CREATE TABLE expressions (id INT PRIMARY KEY, v VARCHAR(9) CHECK (v <> '😎'), t TEXT DEFAULT '😀', b BLOB DEFAULT X'FF80',
    x VARCHAR(9) DEFAULT CONCAT('👍', id), g VARCHAR(20) AS (CONCAT(v, '👎')) VIRTUAL, CHECK (v <> '😇'));
CREATE TABLE parts (k VARCHAR(2) PRIMARY KEY) PARTITION BY LIST COLUMNS (k) (PARTITION a VALUES IN ('😀'), PARTITION b DEFAULT);
CREATE VIEW smile AS SELECT '😀' AS s;
CREATE TABLE versions (id INT PRIMARY KEY, n INT) WITH SYSTEM VERSIONING;
INSERT INTO versions VALUES (1, 1);
UPDATE versions SET n = 2;
SQL
# What new rows get, and what is refused.
behaviour() {
    local value
    in_shop "$1" "BEGIN; INSERT INTO members (id) VALUES (0); INSERT INTO members SELECT seq, seq, seq, 1 + seq % 2, 1 + seq % 2, 1 FROM seq_1_to_5;
        SELECT HEX(e), HEX(s), HEX(w), HEX(l), HEX(b), HEX(hidden) FROM members ORDER BY id; ROLLBACK"
    # shellcheck disable=SC2016 # backticks quote a name
    in_shop "$1" 'BEGIN; INSERT INTO defaults (id) VALUES (1); SELECT x, HEX(`a``default`), HEX(c), HEX(raw) FROM defaults; ROLLBACK'
    in_shop "$1" "BEGIN; INSERT INTO expressions (id, v) VALUES (1, 'a'); SELECT HEX(t), HEX(b), HEX(x), HEX(g) FROM expressions;
        INSERT INTO parts VALUES ('😀'), ('?'); SELECT HEX(k) FROM parts PARTITION (a); SELECT HEX(s) FROM smile; ROLLBACK"
    for value in 😎 😇 '?' '????'; do
        in_shop "$1" "BEGIN; INSERT INTO expressions (id, v) VALUES (1, '$value'); SELECT 'taken'; ROLLBACK" 2>&1 | grep -oE 'taken|ERROR [0-9]+'
    done
}
history_on() { in_shop "$1" "SELECT n, row_start, row_end FROM versions FOR SYSTEM_TIME ALL ORDER BY n"; }
before=$(behaviour 2) versions=$(history_on 2)
expect_same "each query has its rows" 14 "$(wc -l <<<"$before")"
must backs_up 0 1
must sql 1 "DROP DATABASE shop"
mistake=$(status 1 wsrep_last_committed)
must archive_all 1

expect "the database is restored" exits_with 0 connected 1 restore "$LS_WORK/archive" --before "$mistake" --yes --json --table 'shop.*'
expect_same "with its history" "$versions" "$(history_on 2)"
expect_same "members, defaults and expressions are exact" "$before" "$(behaviour 2)"

must restores_to 0 3 --before "$mistake"
must node_start 3 --wsrep-new-cluster
must eval "mariadb-dump --no-defaults --user=root --socket='$(node_dir 3)/sock' --skip-add-locks --dump-history shop versions >'$LS_WORK/versions.sql'"
must client 1 shop <"$LS_WORK/versions.sql"
expect_same "a dump from a restored copy also brings all versions to the other node" "$versions" "$(history_on 2)"

must ctl_exits 0 1 set cluster.other_engines=keep
must eventually sql 1 "CREATE TABLE shop.local (id INT PRIMARY KEY) ENGINE=MyISAM"
must sql 1 "INSERT INTO shop.local VALUES (1)"
must archive_all 1
must restores_to 0 3 --to latest
expect "a restore names a table whose rows the log lacks" ctl_said "shop.local is in MyISAM.* may be lost"
