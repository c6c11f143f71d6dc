# restore --table brings dropped and ruined tables into a running cluster, with exact values, foreign keys and triggers.
# shellcheck disable=SC2016 # backticks quote names
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
test_begin
must cluster_start 2
restores() { exits_with "$1" connected 1 restore "$LS_WORK/archive" --before "$mistake" --yes --json "${@:2}"; }
on_second() { sql 2 "SET wsrep_sync_wait = 15, NAMES utf8mb4; USE shop; $1"; }
state() {
    local table
    for table in orders items '`odd ``.name`'; do
        on_second "SHOW CREATE TABLE $table; CHECKSUM TABLE $table" | sed 's/ AUTO_INCREMENT=[0-9]*//'
    done
    on_second "SHOW TABLES; SELECT trigger_name, event_object_table, action_order, action_statement, definer, sql_mode
        FROM information_schema.triggers WHERE trigger_schema = 'shop' ORDER BY 1"
}
must backs_up 0 1
must client 1 --default-character-set=utf8mb4 <<'SQL'
CREATE DATABASE shop;
USE shop;
CREATE TABLE customers (id INT PRIMARY KEY);
CREATE TABLE audit (id INT AUTO_INCREMENT PRIMARY KEY);
CREATE TABLE orders (id INT AUTO_INCREMENT PRIMARY KEY, customer INT, follows INT, price INT COMMENT ', CONSTRAINT `x` FOREIGN KEY',
    FOREIGN KEY (customer) REFERENCES customers (id), CONSTRAINT chain FOREIGN KEY (follows) REFERENCES orders (id) ON DELETE SET NULL,
    CHECK (price >= 0));
CREATE TABLE items (id INT PRIMARY KEY, `order` INT, FOREIGN KEY (`order`) REFERENCES orders (id) ON DELETE CASCADE);
CREATE TABLE `odd ``.name` (id INT PRIMARY KEY, f FLOAT, d DOUBLE, b BIT(64), e ENUM('2', '1'), s SET('a', 'b'), y YEAR, at TIMESTAMP(6) NULL,
    day DATE, l VARCHAR(9) CHARSET latin1, w TEXT CHARSET utf16, raw LONGBLOB, g POINT, ip INET6, u UUID, j JSON, hidden INT INVISIBLE DEFAULT 1,
    twice INT AS (id * 2) STORED);
SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ANSI_QUOTES';
INSERT INTO customers VALUES (1);
INSERT INTO orders SELECT seq, 1, NULL, seq FROM seq_0_to_2499;
INSERT INTO items SELECT seq, seq FROM seq_1_to_10;
INSERT INTO `odd ``.name` VALUES (1, 1.0000001, 1e0 / 3, ~0, '1', 'a,b', 0, '2026-11-01 01:30:00.5', '0000-00-00', 'é''\\', '😀',
    REPEAT(X'00FFE25C27', 200000), POINT(1, 2), '::1', UUID(), '{"a": "é"}', DEFAULT);
INSERT INTO `odd ``.name` (id, hidden, e) VALUES (2, 7, 'invalid');
INSERT INTO `odd ``.name` (id, raw) VALUES (3, REPEAT(X'00', 9000000));
CREATE DEFINER = app@'%' TRIGGER shop.adds BEFORE INSERT ON shop.orders FOR EACH ROW SET NEW."price" = NEW.price + CHAR_LENGTH('é');
CREATE TRIGGER doubles BEFORE INSERT ON orders FOR EACH ROW PRECEDES adds SET NEW.price = NEW.price * 2;
CREATE TRIGGER audits AFTER INSERT ON orders FOR EACH ROW INSERT INTO audit VALUES ();
CREATE TABLE exact (id INT PRIMARY KEY, e VARCHAR(9) CHARSET utf8mb4 NOT NULL DEFAULT '👍', v TEXT CHARSET utf8mb4);
SET NAMES latin1;
CREATE TRIGGER spells BEFORE INSERT ON exact FOR EACH ROW SET NEW.v = _utf8mb4'é';
SQL
before=$(state)
mistake=$(($(status 1 wsrep_last_committed) + 1))
must sql 1 'USE shop; DELETE FROM orders WHERE id < 5; UPDATE orders SET price = 0; DROP TABLE `odd ``.name`; INSERT INTO orders VALUES (9000, 1, NULL, 1)'
must archive_all 1
ruined=$(on_second "CHECKSUM TABLE orders; SHOW TABLES")

expect "a name needs its database" restores 2 --table orders
expect "--yes alone overwrites nothing" restores 4 --table shop.orders
expect "nor does a dry run" restores 0 --table shop.orders --replace --dry-run
expect "a table that did not exist is refused" restores 4 --table shop.orders --table shop.item --replace
expect "by name" ctl_said "there was no table"
must sql 1 "USE shop; ALTER TABLE orders ADD code INT UNIQUE; CREATE TABLE newer (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES orders (code))"
expect "and one that a newer foreign key would not fit" restores 4 --table shop.orders --replace
expect "which is named" ctl_said "does not fit the restored"
must sql 1 "USE shop; DROP TABLE newer; ALTER TABLE orders DROP code"
expect_same "nothing has changed" "$ruined" "$(on_second "CHECKSUM TABLE orders; SHOW TABLES")"

# Stopped before each statement that changes the tables, the command is killed at the last of them.
must cc -shared -fPIC -o "$LS_WORK/stop_before.so" "$LS_ROOT/test/cluster/shims/stop_before.c" -ldl
is_stopped() { [ "$(ps -o state= -p "${LS_PID[restore]}")" = T ]; }
# killed_before REGEX COUNT ARG...
killed_before() {
    PATH=$(server_path) LD_PRELOAD=$(tool_preload "$LS_WORK/stop_before.so") STOP_BEFORE=$1 STOP_COUNT=$2 setsid "$(ctl_program)" \
        --defaults-file="$(node_dir 1)/my.cnf" --user=app --socket="$(node_dir 1)/sock" restore "$LS_WORK/archive" \
        --before "$mistake" --scratch "$LS_WORK/tmp" --yes --replace "${@:3}" >"$LS_WORK/killed" 2>&1 9>&- &
    LS_PID[restore]=$!
    disown $!
    wait_until 120 is_stopped && server_end_session "${LS_PID[restore]}" && unset "LS_PID[restore]"
}
drop_work_tables() {
    on_second "SET foreign_key_checks = 0; $(on_second "SELECT CONCAT('DROP TABLE ', table_name, ';') FROM information_schema.tables
        WHERE table_schema = 'shop' AND table_name LIKE '_restoring%'") DO 1"
}
counts() { on_second "SELECT SUM(price) > 3 FROM orders WHERE id < 9000; SELECT COUNT(*) FROM items; SELECT COUNT(*) FROM
    information_schema.triggers WHERE event_object_table = 'orders'" | xargs; }
must killed_before '^RENAME TABLE' 1 --table shop.orders --table shop.items
expect_same "killed before the swap, it leaves both tables as they were, with their triggers" "0 6 3" "$(counts)"
must drop_work_tables
must killed_before '^DROP TABLE ._replaced' 1 --table shop.orders --table shop.items
expect_same "killed right after it, both are restored" "1 10 3" "$(counts)"
must killed_before '^RENAME TABLE' 2 --table shop.orders
expect "a repetition finishes what a kill has left of another table's key" restores 0 --table shop.orders --replace
expect_same "which cascades again" 0 "$(on_second "DELETE FROM orders WHERE id = 7; SELECT COUNT(*) FROM items WHERE id = 7")"

must restores 0 --table shop.orders --table shop.items --table 'shop.`odd ``.name`' --replace
expect_same "the other node has the tables as they were, with the rows that a cascade deleted" "$before" "$(state)"
expect_same "the copying has fired no trigger" 1 "$(on_second "SELECT COUNT(*) FROM audit")"
expect_same "triggers fire in their order, and no id is used again" 11 \
    "$(on_second "INSERT INTO orders (price) VALUES (5); SELECT price FROM orders WHERE id > 9000")"

must sql 2 "USE shop; INSERT INTO items SELECT 99, MAX(id) FROM orders; SET foreign_key_checks = 0; DROP TABLE orders"
expect "a later row without its parent is a problem" restores 1 --table shop.orders
expect_same "which the printed query lists" 99 "$(on_second "$(sed -n 's/.*To list them: //p' "$LS_WORK/ctl.err")" | cut -f 1)"
expect_same "a child that stayed follows the restored table" 0 "$(on_second "DELETE FROM orders WHERE id = 7; SELECT COUNT(*) FROM items WHERE id = 7")"

must restores 0 --table shop.orders --as shop.old
expect "a copy's triggers are named" ctl_said "fires the trigger .*which may change live tables"
expect_same "under another name it has keys and triggers of its own" "2500 old_chain old old_ibfk_1 customers old_adds old_audits old_doubles" \
    "$(on_second "SELECT COUNT(*) FROM old; SELECT constraint_name, referenced_table_name FROM information_schema.referential_constraints
        WHERE table_name = 'old' ORDER BY 1; SELECT trigger_name FROM information_schema.triggers WHERE event_object_table = 'old' ORDER BY 1" | xargs)"
must restores 0 --table shop.exact --replace
expect_same "defaults and literals are exact" "F09F918D C3A9" \
    "$(on_second "INSERT INTO exact (id) VALUES (1); SELECT HEX(e), HEX(v) FROM exact" | xargs)"
must restores 0 --table shop.customers --as rescued.customers
expect "the nodes are equal" tables_equal "1 2" shop.orders shop.items shop.old rescued.customers
