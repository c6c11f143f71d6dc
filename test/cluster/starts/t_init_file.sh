# An init_file that writes has the effect that it has on a single server, on all nodes, and before the first client.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_prepare 3
must node_prepare 4
file=$LS_WORK/init.sql
sed 's/$/\r/' >"$file" <<'SQL'
# Each start makes the stored programs again.
SET GLOBAL max_connect_errors = 77;
CREATE DATABASE IF NOT EXISTS shop;
USE shop;
CREATE TABLE IF NOT EXISTS item (id INT PRIMARY KEY,
  --it's a comment for the server's reader only

    note TEXT);
CREATE TABLE IF NOT EXISTS starts (id CHAR(36) PRIMARY KEY);
DROP TRIGGER IF EXISTS noted;
DROP PROCEDURE IF EXISTS stock;
DELIMITER //
CREATE DEFINER = root@localhost TRIGGER noted BEFORE INSERT ON item FOR EACH ROW BEGIN
    SET NEW.note = CONCAT(NEW.note, '!');
END//
CREATE DEFINER = root@localhost PROCEDURE stock(n INT) BEGIN
    SELECT * FROM item;
    REPLACE INTO item VALUES (n, 'called');
    SELECT REPEAT('x', 100000);
END //
DELIMITER ;
CREATE OR REPLACE DEFINER = root@localhost EVENT nightly ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01' DO CALL stock(9);
SET sql_mode = 'PIPES_AS_CONCAT', @word = 'a;b';
REPLACE INTO item VALUES (1, @word || ' größe
# no part of the text
second line'), (2, @@character_set_client);
CALL stock(3);
CREATE OR REPLACE USER clerk@localhost IDENTIFIED BY 'first';
GRANT SELECT ON shop.* TO clerk@localhost;
FLUSH PRIVILEGES;
DO SLEEP(0.3);
INSERT INTO starts VALUES (UUID());
INSERT INTO missing VALUES (1);
INSERT INTO item VALUES (4, 'behind the failure');
SQL
chmod a+r "$file"
for i in 1 2 3 4; do echo "init-file=$file" | sed -i '/^\[mysqld\]/r /dev/stdin' "$(node_dir $i)/my.cnf"; done

state() {
    sql "$1" "SELECT id, HEX(note) FROM shop.item; SELECT @@max_connect_errors, @@init_file;
        SELECT definer, HEX(action_statement) FROM information_schema.triggers WHERE trigger_schema = 'shop';
        SELECT name, HEX(body) FROM mysql.proc WHERE db = 'shop'; SELECT name, body FROM mysql.event WHERE db = 'shop';
        SHOW GRANTS FOR clerk@localhost; SELECT COUNT(*) FROM mysql.user WHERE user LIKE 'lockstep_init'"
}
starts() { sql "$1" "SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM shop.starts"; }
# first_answer NODE: what the first client that gets in sees.
first_answer() { wait_until 60 client "$1" -e "DO 0" 2>/dev/null && sql "$1" "SELECT COUNT(*) FROM shop.starts"; }

node_launch 4 --wsrep-on=OFF --wsrep-provider=none
node_launch 1 --wsrep-new-cluster
must first_answer 4
single=$(state 4)
must node_stop 4
expect_same "the first client of the bootstrap node comes after the file" 1 "$(first_answer 1)"
expect_same "the node has what a single server has" "$single" "$(state 1)"
expect "the log names the statement that has failed" log_says 1 "init_file: the statement in line 33 has failed.*ERROR: 1146"

must node_start 2
must node_start 3
expect_same "each joiner runs its file once, after its SST" 3 "$(starts 1)"
must node_kill 3
log_mark 3
node_launch 3
expect_same "so does a node that has crashed, and not in the recovery of its position" 4 "$(first_answer 3)"
expect "  which needs no SST" came_back_by_ist 3
for i in 1 2 3; do
    expect_same "node$i has every start" 4 "$(starts $i)"
    expect_same "  and what a single server has" "$single" "$(state $i)"
done

must node_stop 3
printf '\xef\xbb\xbf%s\n%s\n%s\n%s' "ALTER USER clerk@localhost IDENTIFIED BY 'second';" "SET wsrep_on = OFF;" "CREATE USER own;" "DROP DATABASE shop" >"$file"
must node_start 3
expect "a password that a file resets holds on another node" wait_until 20 client 1 --user=clerk --password=second -e "DO 0"
own="SELECT COUNT(*) FROM mysql.user WHERE user = 'own'"
expect_same "what follows SET wsrep_on=OFF stays on its node" "0 1" "$(sql 1 "$own") $(sql 3 "$own")"
expect "a last statement without its delimiter is skipped, as by the server" log_adds 3 "line 4 has no delimiter"
expect "the nodes are equal" tables_equal "1 2 3" shop.item shop.starts
