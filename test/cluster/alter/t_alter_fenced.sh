# shellcheck shell=bash
# lockstepctl alter with the server's own ALTER TABLE on every node: tables with foreign keys and triggers, what other
# statements notice meanwhile, failures, and the ways out of a change that a command has left open.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/ctl.sh"
. "$(dirname "$0")/alter.sh"
test_begin
must cluster_start 3
must model_start 600
must sql 1 "USE t; CREATE TABLE top (id INT PRIMARY KEY); CREATE TABLE log (id INT AUTO_INCREMENT PRIMARY KEY);
    CREATE TABLE mid (id INT PRIMARY KEY, top INT, FOREIGN KEY (top) REFERENCES top (id) ON DELETE CASCADE);
    CREATE TABLE a (id INT PRIMARY KEY, mid INT, f FLOAT, v VARCHAR(9), CONSTRAINT up FOREIGN KEY (mid) REFERENCES mid (id) ON DELETE CASCADE);
    CREATE TABLE kid (id INT PRIMARY KEY, a INT, FOREIGN KEY (a) REFERENCES a (id));
    CREATE TABLE sibling (id INT PRIMARY KEY, mid INT, FOREIGN KEY (mid) REFERENCES mid (id));
    CREATE TRIGGER logged AFTER UPDATE ON a FOR EACH ROW INSERT INTO log VALUES (NULL);
    CREATE TABLE other (id INT PRIMARY KEY); CREATE TRIGGER idle AFTER INSERT ON other FOR EACH ROW DELETE FROM a WHERE id = -1;
    INSERT INTO top VALUES (1), (2); INSERT INTO mid VALUES (1, 1), (2, 2); INSERT INTO a VALUES (1, 1, 1.1, '19.99'), (2, 2, 2, '2')"

expect "a dry run" ctl_exits 0 1 alter t.a "MODIFY f VARCHAR(30)" --dry-run
expect "names the method and the tables" ctl_said "Method: fenced.* writes to t.a, t.mid, t.top, t.kid wait or get a deadlock"
expect "also those that only refer to them" ctl_said "So do writes to t.sibling that reach them through a foreign key"
expect "an index on a table with foreign keys and a trigger" ctl_exits 0 1 alter t.a "ADD INDEX (v)" --json
expect "is built online" ctl_json 'j["method"] == "online" and j["changed"] and not j["unfinished"]'
expect "a unique one" ctl_exits 0 2 alter t.a "ADD UNIQUE (f)" --json
expect "is fenced" ctl_json 'j["method"] == "fenced" and j["changed"]'
expect "a value that ALTER TABLE refuses" ctl_exits 1 3 alter t.a "MODIFY v INT"
expect "fails the change" ctl_said "ALTER TABLE has failed on .*19.99.*The table is unchanged"
expect "a foreign key is dropped by its constraint's name" ctl_exits 0 1 alter t.a "DROP CONSTRAINT up"
expect "and added" ctl_exits 0 1 alter t.a "ADD CONSTRAINT up FOREIGN KEY (mid) REFERENCES t.mid (id) ON DELETE CASCADE"
expect "a random default beside an UPDATE trigger is refused" ctl_exits 4 1 alter t.a "ADD u UUID DEFAULT (UUID()), FORCE"
expect "new times and numbers" ctl_exits 0 1 alter t.a "ADD at DATETIME(6) DEFAULT NOW(6), ADD k INT AUTO_INCREMENT UNIQUE"
expect "are the same on all nodes" tables_equal "1 2 3" t.a

must sql 1 "CREATE TABLE t.counted (id INT AUTO_INCREMENT PRIMARY KEY, n INT); INSERT INTO t.counted (n) VALUES (1), (2)"
raise_counter() { sql 2 "SET wsrep_sync_wait = 15; BEGIN; INSERT INTO t.counted (id, n) SELECT seq + 100, 0 FROM t.seq_1_to_50; ROLLBACK"; }
moved="MODIFY id INT NOT NULL, ADD k INT AUTO_INCREMENT UNIQUE"
must raise_counter
expect "numbers from each node's own counter are refused" ctl_exits 4 1 alter t.counted "$moved"
expect "those from a given one are not" ctl_exits 0 1 alter t.counted "$moved, AUTO_INCREMENT = 7"
expect_same "and begin there" "7 8" "$(ask 2 "SELECT k FROM t.counted ORDER BY id")"
must raise_counter
expect "a counter is dropped with its column" ctl_exits 0 1 alter t.counted "DROP k, ADD m INT AUTO_INCREMENT UNIQUE"
expect_same "so the numbers begin at 1" "1 2" "$(ask 2 "SELECT m FROM t.counted ORDER BY id")"

# hold_open CHANGE NODE...: the change is open, and cannot be made on these nodes until `let_go NODE...`.
for i in 1 2 3; do session_open "reader$i" "$i"; done
hold_open() {
    local i
    for i in "${@:2}"; do session "reader$i" "BEGIN; SELECT COUNT(*) FROM t.a" >/dev/null || return 1; done
    alter_launch 1 t.a "$1" && wait_until 60 alter_says "keeps the table open"
}
let_go() { for i in "$@"; do session "reader$i" COMMIT || return 1; done; }

must hold_open "MODIFY f VARCHAR(30)" 3
must wait_until 60 defined 2 t.a 'f. varchar'
expect "other tables take writes" model_grows 1 2 3
expect "and DDL" sql 2 "CREATE TABLE t.new (id INT PRIMARY KEY)"
expect "the table is refused" refused 1213 2 "UPDATE t.a SET v = '3'"
expect "also where it is only locked" refused 1213 2 "INSERT INTO t.other VALUES (1)"
expect "and in a cascade" refused 1213 1 "DELETE FROM t.top WHERE id = 2"
expect "and in the check of a foreign key" refused 1213 1 "INSERT INTO t.sibling VALUES (1, 1)"
expect "which a row without a parent does not need" sql 1 "INSERT INTO t.sibling VALUES (1, NULL)"
expect "a new child is refused also with a SELECT" refused 1213 2 \
    "CREATE TABLE t.child (id INT PRIMARY KEY, a INT, FOREIGN KEY (a) REFERENCES t.a (id)) SELECT 1 AS id"
expect "other such tables are not" sql 2 "CREATE TABLE t.child (id INT PRIMARY KEY) SELECT 1 AS id"
expect "DDL on the table is refused" refused 1180 2 "TRUNCATE t.kid"
expect "and on its database" refused 1180 2 "DROP DATABASE t"
expect "a view, which each node would make from its own definition" refused 1180 2 "CREATE VIEW t.v AS SELECT * FROM t.a"
expect "and a grant on columns" refused 1180 2 "GRANT SELECT (f) ON t.a TO app@'%'"
expect "other grants go on" sql 2 "GRANT SELECT ON t.a TO app@'%'"
expect "verify finds no difference" ctl_exits 3 2 verify t.a t.top --json
expect "and names the table as being changed" ctl_json \
    'j["tables"] == 1 and [n["name"] for n in j["not_compared"] if "alter is changing it" in n["reason"]] == ["a"]'
must alter_signal STOP # or the cluster would end the change at once
expect "status names the way out" ctl_exits 1 2 status
expect "with its command" ctl_said "writes to the table are refused.*lockstepctl alter .*--cancel"
expect "another change is refused" ctl_exits 4 2 alter t.a "ADD z INT"
must let_go 3
expect "the same command finishes it" ctl_exits 0 2 alter t.a "MODIFY f VARCHAR(30)" --json
expect "as such" ctl_json 'j["resumed"] and j["changed"] and j["method"] == "fenced"'
alter_signal KILL 2>/dev/null
must alter_ends 137
expect_same "with the values of ALTER TABLE" "1.1 2" "$(ask 3 "SELECT f FROM t.a ORDER BY id")"

must hold_open "MODIFY v CHAR(9)" 1 2 3
must alter_signal INT
expect "Ctrl-C before any node has made it" alter_ends 130
expect "ends the change" ctl_said "The table is unchanged"
must let_go 1 2 3
must hold_open "MODIFY v CHAR(9)" 1 2 3
must alter_signal STOP
expect "--cancel ends that of a command that hangs" ctl_exits 0 3 alter t.a --cancel
must let_go 1 2 3
must alter_signal CONT
expect "which changes nothing when it wakes up" alter_ends 3
expect "the table is unchanged" defined 2 t.a 'v. varchar'

expect "writes, cascades and triggers work again" sql 2 "DELETE FROM t.top WHERE id = 2; UPDATE t.a SET v = '3'"
expect_same "on all nodes" "1 1" "$(ask 3 "SELECT COUNT(*) FROM t.a; SELECT COUNT(*) FROM t.log")"
expect "all nodes have one definition" defined_alike t.a 1 2 3
expect "no node has left" cluster_has_size 1 3
expect "no write to another table is lost" model_holds
