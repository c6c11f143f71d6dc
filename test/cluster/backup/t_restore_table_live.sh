# restore --table --replace changes no other table: at each of its steps a trigger fires once for a row, in its order, also after a
# kill and after a failure. It names the triggers and views that it costs. Names are taken in any case, also by log and undo.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
test_begin
NODE_CNF="lower_case_table_names=1"
must cluster_start 2
in_shop() { sql "$1" "SET wsrep_sync_wait = 15; USE shop; $2"; }
must backs_up 0 1
must client 1 <<SQL
CREATE DATABASE Shop;
USE Shop;
CREATE TABLE Orders (id INT PRIMARY KEY, n INT);
CREATE TABLE ledger (k INT AUTO_INCREMENT PRIMARY KEY, id INT, n INT);
CREATE USER clerk$IDENTIFIED;
GRANT TRIGGER ON shop.orders TO clerk;
GRANT SELECT ON shop.orders TO clerk;
GRANT INSERT ON shop.ledger TO clerk;
CREATE DEFINER = clerk TRIGGER books AFTER INSERT ON Orders FOR EACH ROW INSERT INTO ledger (id, n) VALUES (NEW.id, NEW.n);
CREATE TRIGGER adds BEFORE INSERT ON Orders FOR EACH ROW SET NEW.n = NEW.n + 1;
SET sql_mode = ORACLE;
DELIMITER //
CREATE TRIGGER doubles BEFORE INSERT ON Orders FOR EACH ROW DECLARE two INT := 2; BEGIN :NEW.n := :NEW.n * two; END//
SQL
point=$(($(status 1 wsrep_last_committed) + 1))
must in_shop 1 "INSERT INTO Orders VALUES (0, 1); DELETE FROM Orders"
mistake=$(status 1 wsrep_last_committed)
must archive_all 1

expect "log takes a name in any case" eval "exits_with 0 connected 1 log --table Shop.Orders && ctl_said 'orders: 1 deleted'"
expect "also without a server" eval "exits_with 0 on 1 log --from $LS_WORK/archive --table Shop.Orders && ctl_said 'orders: 1 deleted'"
expect "so does undo" exits_with 0 connected 1 undo "$mistake" --table Shop.Orders --yes

must cc -shared -fPIC -o "$LS_WORK/stop_before.so" "$LS_ROOT/test/cluster/shims/stop_before.c" -ldl
id=0
is_stopped() { [ "$(ps -o state= -p "${LS_PID[restore]}")" = T ]; }
stopped_before() {
    PATH=$(server_path) LD_PRELOAD=$(tool_preload "$LS_WORK/stop_before.so") STOP_BEFORE=$1 STOP_COUNT=${2:-1} setsid "$(ctl_program)" \
        --defaults-file="$(node_dir 1)/my.cnf" --user=app --socket="$(node_dir 1)/sock" restore "$LS_WORK/archive" \
        --before "$point" --scratch "$LS_WORK/tmp" --yes --replace --table Shop.Orders >"$LS_WORK/stopped" 2>&1 9>&- &
    LS_PID[restore]=$!
    disown $!
    wait_until 300 is_stopped
}
kill_restore() { server_end_session "${LS_PID[restore]}" && unset "LS_PID[restore]"; }
is_booked_once() {
    id=$((id + 1))
    values_are '=' 4 "$(in_shop 2 "INSERT INTO orders (id, n) VALUES ($id, 1); SELECT GROUP_CONCAT(n) FROM ledger WHERE id = $id")"
}
triggers() { in_shop 2 "SELECT trigger_name, action_order, action_statement, definer, sql_mode FROM information_schema.triggers
    WHERE event_object_table = 'orders' ORDER BY 1"; }
original=$(triggers)
work_tables() { in_shop 1 "SELECT GROUP_CONCAT(table_name) FROM information_schema.tables WHERE table_name LIKE '_restoring%'"; }

must stopped_before '^RENAME TABLE'
expect "with stand-ins for its triggers, a row is booked once" is_booked_once
must in_shop 1 "DROP TABLE $(work_tables)"
kill -CONT "${LS_PID[restore]}"
must wait_until 60 eval "! pid_alive ${LS_PID[restore]}"
expect_same "a failed swap gives the triggers back as they were" "$original" "$(triggers)"

must stopped_before '^DROP TRIGGER .books'
expect "with a trigger beside its stand-in, a row is booked once" is_booked_once
kill_restore
must in_shop 1 "DROP TABLE $(work_tables)"
must stopped_before '^RENAME TABLE'
expect "so it is in the repetition after a kill" is_booked_once
kill_restore
must in_shop 1 "DROP TABLE $(work_tables)"

must in_shop 1 "ALTER TABLE orders ADD note INT; CREATE TRIGGER newer AFTER UPDATE ON orders FOR EACH ROW DO 4711;
    CREATE VIEW notes AS SELECT note FROM orders; CREATE DATABASE reports; CREATE VIEW reports.above AS SELECT * FROM notes;
    CREATE VIEW ids AS SELECT id FROM orders"
for ((k = 1000; k < 100000; k++)); do
    [ -e "$LS_WORK/done" ] && break
    echo "INSERT INTO shop.orders (id, n) VALUES ($k, 1);"
    sleep 0.02
done | client 2 --force >/dev/null 2>&1 &
writer=$!
expect "a restore that breaks a view is a problem" \
    exits_with 1 connected 1 restore "$LS_WORK/archive" --before "$point" --yes --replace --table Shop.Orders --json
touch "$LS_WORK/done"
wait $writer
expect "it names the views, and the later trigger with its text" ctl_json "j['broken_views'] == ['reports.above', 'shop.notes'] and \
    [(t['name'], '4711' in t['definition']) for t in j['dropped_triggers']] == [('newer', True)]"
expect_same "the triggers are those of that point" "$original" "$(triggers)"
expect_same "a writer's rows are all booked once" "1 0 0" "$(in_shop 2 "SELECT COUNT(*) > 10, COUNT(*) - COUNT(DISTINCT id),
    (SELECT COUNT(*) FROM orders WHERE id NOT IN (SELECT id FROM ledger)) FROM ledger WHERE n = 4" | xargs)"
