# restore --table 'DB.*' --as 'OTHER.*' makes a copy in which nothing leads to the original, and in which no event runs.
# shellcheck disable=SC2016 # backticks quote names
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
NODE_CNF=$'event_scheduler=ON\nlog_bin_trust_function_creators=1'
test_begin
must cluster_start 2
copy='`thén ``x.y`'
restores() { exits_with "$1" connected 1 restore "$LS_WORK/archive" --before "$mistake" --yes --json --table 'shop.*' "${@:2}"; }
on_second() { sql 2 "SET wsrep_sync_wait = 15, NAMES utf8mb4; $1"; }
original() {
    on_second "USE shop; SHOW TABLES; CHECKSUM TABLE shop, orders, log; SELECT next_not_cached_value FROM ids; SHOW TRIGGERS; SHOW CREATE TABLE orders;
        SHOW CREATE VIEW totals; SELECT name, body, modified FROM mysql.proc WHERE db = 'shop' ORDER BY 1, type"
}
must client 1 --default-character-set=utf8mb4 <<'SQL'
CREATE DATABASE crm;
CREATE TABLE crm.people (id INT PRIMARY KEY);
INSERT INTO crm.people VALUES (1);
CREATE DATABASE shop COLLATE latin1_bin COMMENT 'it''s open';
USE shop;
CREATE SEQUENCE ids INCREMENT BY 0 NOCACHE;
CREATE TABLE shop (id INT PRIMARY KEY, orders INT);
CREATE TABLE log (id INT AUTO_INCREMENT PRIMARY KEY, what VARCHAR(40));
CREATE TABLE orders (id INT PRIMARY KEY DEFAULT NEXTVAL(shop.ids), shop INT, person INT,
    CONSTRAINT sold_in FOREIGN KEY (shop) REFERENCES shop.shop (id) ON DELETE CASCADE,
    CONSTRAINT sold_to FOREIGN KEY (person) REFERENCES crm.people (id));
CREATE FUNCTION total() RETURNS INT READS SQL DATA RETURN (SELECT COUNT(*) FROM shop.orders);
CREATE TRIGGER logs AFTER INSERT ON orders FOR EACH ROW INSERT INTO shop.log (what) VALUES ('shop.orders');
CREATE TRIGGER counts AFTER INSERT ON shop.orders FOR EACH ROW UPDATE shop.shop SET shop.orders = shop.orders + 1 WHERE shop.id = NEW.shop;
CREATE VIEW totals AS SELECT shop.orders, shop.total() AS total FROM shop.shop AS shop JOIN orders o ON o.shop = shop.id GROUP BY shop.id;
CREATE VIEW above AS SELECT total FROM totals;
CREATE VIEW buyers AS SELECT p.id FROM crm.people p JOIN orders ON person = p.id;
CREATE EVENT purges ON SCHEDULE EVERY 1 SECOND STARTS NOW() + INTERVAL 1 DAY DO DELETE FROM shop.log;
CREATE EVENT once ON SCHEDULE AT NOW() + INTERVAL 1 DAY DO DELETE FROM log;
INSERT INTO shop VALUES (1, 0);
INSERT INTO orders (shop, person) VALUES (1, 1), (1, 1);
SET sql_mode = 'ANSI_QUOTES,NO_BACKSLASH_ESCAPES', NAMES latin1;
CREATE PROCEDURE note() INSERT INTO "shop"."log" (what) SELECT 'a\' FROM shop.shop;
SQL
must backs_up 0 1
mistake=$(($(status 1 wsrep_last_committed) + 1))
must sql 1 "DELETE FROM shop.orders"
must archive_all 1
live=$(original)

say "  refusals"
expect "a database is no copy of itself" restores 2 --as 'shop.*'
for wrong in copy copy.t 'c*.*'; do expect "$wrong is no name for a database" restores 2 --as "$wrong"; done
expect "nor does a table become one" exits_with 2 connected 1 restore "$LS_WORK/archive" --to latest --table shop.log --as 'copy.*'
for wrong in 'mysql.*' '`blank `.*' "$(printf 'x%.0s' {1..65}).*" 'crm.*'; do expect "$wrong is refused" restores 4 --as "$wrong"; done
expect "since it has objects" ctl_said "exists, and is not empty"
expect "a dry run" restores 0 --as 'copy.*' --dry-run
expect_silent "creates nothing" on_second "SHOW DATABASES LIKE 'copy'"

say "  a copy"
expect "it is restored" restores 0 --as "$copy.*"
expect "what concerns another database is named" ctl_json "[k['name'] for k in j['keys_left_out']] == ['sold_to'] and
    [(o['name'][-6:], o['databases']) for o in j['other_databases']] == [('buyers', ['crm'])] and not j['unreadable_views']"
expect_same "its views and functions read its rows" "2 2 2" "$(on_second "USE $copy; SELECT * FROM totals; SELECT * FROM above" | xargs)"
expect_same "its defaults, triggers, procedures and keys write to it" '3 3 shop.orders a\\ 0' \
    "$(on_second "USE $copy; INSERT INTO orders (shop) VALUES (1); CALL note(); SELECT orders FROM shop; SELECT COUNT(*) FROM orders;
        SELECT what FROM log WHERE id > (SELECT MIN(id) FROM log) ORDER BY id LIMIT 1, 2; BEGIN; DELETE FROM shop; SELECT COUNT(*) FROM orders; ROLLBACK" | paste -sd ' ')"
for node in 1 2; do
    expect_same "no event of it is enabled on node$node" "2 0" \
        "$(sql $node "SELECT COUNT(*), SUM(status = 'ENABLED') FROM mysql.event WHERE db LIKE 'th%'" | xargs)"
done
expect_same "an event's text leads into it" 0 "$(on_second "SELECT SUM(body LIKE '%shop%') FROM mysql.event WHERE db LIKE 'th%'")"
expect "it holds no live row back" on_second "DELETE FROM crm.people"
expect "it is not overwritten unasked" restores 4 --as "$copy.*"
expect "but with --replace" restores 0 --as "$copy.*" --replace
expect_same "the original is untouched" "$live" "$(original)"

say "  what cannot be copied safely"
must client 1 <<'SQL'
USE shop;
CREATE USER owner@localhost;
GRANT ALL ON shop.* TO owner@localhost;
CREATE DEFINER = owner@localhost VIEW owned AS SELECT id FROM shop;
CREATE PROCEDURE wipes() EXECUTE IMMEDIATE 'DELETE FROM shop.log';
CREATE TRIGGER passes BEFORE DELETE ON log FOR EACH ROW CALL run('DELETE FROM shop.orders');
CREATE EVENT soon ON SCHEDULE AT NOW() + INTERVAL 3 SECOND DO DELETE FROM log;
SQL
mistake=$(($(status 1 wsrep_last_committed) + 1))
must sql 1 "DROP DATABASE shop; CREATE DATABASE empty"
must archive_all 1
expect "an empty database takes the rest" restores 1 --as 'empty.*'
expect "and SQL in strings is named" ctl_json "[o['name'] for o in j['not_restored']] == ['empty.passes', 'empty.wipes']"
expect "as is a view whose definer lacks privileges" ctl_json "j['unreadable_views'] == ['empty.owned']"
expect_same "which a grant cures, and no event has run" "1 2" "$(on_second "GRANT SELECT ON empty.* TO owner@localhost; USE empty; SELECT * FROM owned;
    SELECT COUNT(*) FROM log" | xargs)"
expect_silent "the original is not created" on_second "SHOW DATABASES LIKE 'shop'"
expect_same "and the first copy works without it" 2 "$(on_second "SELECT * FROM $copy.above")"
expect "the nodes are equal" ctl_exits 0 1 verify
