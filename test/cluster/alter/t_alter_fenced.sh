# shellcheck shell=bash
# lockstepctl alter by a plain statement: tables with foreign keys, triggers and partitions, failures, and what its plan says about writes.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/alter.sh"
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
expect "says that all writes wait for a small table" ctl_said "Method: fenced.* smaller than ddl.build_min_size, so all writes"
expect "an index on a table with foreign keys and a trigger" ctl_exits 0 1 alter t.a "ADD INDEX (v)" --json
expect "is built online" ctl_json 'j["method"] == "online" and j["changed"] and not j["unfinished"]'
expect "a unique one" ctl_exits 0 2 alter t.a "ADD UNIQUE (f)" --json
expect "is too" ctl_json 'j["method"] == "online" and j["changed"] and j["blocks_writes"]'
expect "a value that ALTER TABLE refuses" ctl_exits 1 3 alter t.a "MODIFY v INT"
expect "fails the change" ctl_said "cannot alter the table.*19.99.*The table is unchanged"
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

expect "a conversion" ctl_exits 0 2 alter t.a "MODIFY f VARCHAR(30)"
expect_same "has the values of ALTER TABLE" "1.1 2" "$(ask 3 "SELECT f FROM t.a ORDER BY id")"

say "  large tables that are not built ahead"
must sql 1 "CREATE TABLE t.parts (id INT PRIMARY KEY, n INT) PARTITION BY HASH (id) PARTITIONS 2; INSERT INTO t.parts VALUES (1, 1), (2, 2);
    CREATE TABLE t.keyless (n INT); INSERT INTO t.keyless VALUES (1)"
must sql 1 "SET GLOBAL wsrep_provider_options = 'ddl.build_min_size=0;ddl.build_ahead=no'"
expect "a plan" ctl_exits 0 1 alter t.a "ADD INDEX by_f (f)" --dry-run
expect "says that the statement blocks writes, and why" ctl_said "Method: fenced. It blocks all writes on all nodes.*ddl.build_ahead is off"
expect "and names a tool that does not" ctl_said "use pt-online-schema-change"
expect "that is not online" ctl_exits 4 1 alter t.a "ADD INDEX by_f (f)" --method=online
expect "but it is made" ctl_exits 0 1 alter t.a "ADD INDEX by_f (f)" --json
expect "and the JSON says so" ctl_json 'j["method"] == "fenced" and j["changed"] and j["blocks_writes"] and not j["built_ahead"]'
expect "a partitioned table without relatives" ctl_exits 0 1 alter t.parts "ADD INDEX by_n (n)" --json
expect "is copied instead" ctl_json 'j["method"] == "copy" and j["changed"] and not j["blocks_writes"]'
expect "and keeps its partitions" defined 3 t.parts "by_n.*PARTITION BY HASH"
expect "its partitions can be changed by a copy" ctl_exits 0 1 alter t.parts "PARTITION BY HASH (id) PARTITIONS 3" --method=copy
expect "and by a plain statement" ctl_exits 0 1 alter t.parts "PARTITION BY HASH (id) PARTITIONS 2" --method=fenced
must sql 1 "SET GLOBAL wsrep_provider_options = 'ddl.build_ahead=yes'"
expect "numbers for a table without a key" ctl_exits 0 1 alter t.keyless "ADD id INT AUTO_INCREMENT PRIMARY KEY" --dry-run
expect "block writes" ctl_said "It blocks all writes on all nodes"
expect "which no tool avoids" eval '! ctl_said pt-online-schema-change >/dev/null'

expect "writes, cascades and triggers work" sql 2 "DELETE FROM t.top WHERE id = 2; UPDATE t.a SET v = '3'"
expect_same "on all nodes" "1 1" "$(ask 3 "SELECT COUNT(*) FROM t.a; SELECT COUNT(*) FROM t.log")"
expect "all nodes have one definition" defined_alike t.a 1 2 3
expect "no node has left" cluster_has_size 1 3
expect "no write to another table is lost" model_holds
