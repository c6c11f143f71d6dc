# shellcheck shell=bash
# lockstepctl alter on unusual tables and changes: it gives what a plain ALTER TABLE gives, or refuses before it begins,
# or gives up and leaves the table as it was.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/alter.sh"
NODE_CNF="default-time-zone=+02:00
loose-innodb-snapshot-isolation=ON"
test_begin
must with_plugin
must cluster_start 2
must sql 1 "CREATE DATABASE t"
run() { client "$1" --default-character-set=utf8mb4 t -e "$2"; }

# like_plain DEFINITION ROWS CHANGE [WRITES]: the writes come from node 2, in the middle of the copy. @ is the table.
# BY is the method that it must take, if that is no copy.
contents() { ask "$2" "SHOW CREATE TABLE t.$1; SELECT * FROM t.$1 ORDER BY 1, 2" | sed "s/^$1 CREATE TABLE .$1.//"; }
like_plain() {
    local name
    for name in ours plain; do
        run 1 "SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO'; CREATE OR REPLACE TABLE $name $1; ${2//@/$name}" || return 1
    done
    if [ -n "${4:-}" ]; then
        alter_launch 1 t.ours "$3" --chunk-rows=1 --pause=1h && wait_until 60 is_copying 1 && alter_signal TERM &&
            alter_ends 130 && run 2 "SET wsrep_sync_wait = 15; ${4//@/ours}; ${4//@/plain}" || return 1
    fi
    ctl_exits 0 1 alter t.ours "$3" --chunk-rows=2 --json && ctl_json "j['method'] == '${BY:-copy}' and j['resumed'] == bool('${4:+yes}')" &&
        run 1 "ALTER TABLE plain $3" && values_are '=' "$(contents plain 1)" "$(contents ours 2)"
}

expect "renamed, swapped, dropped and re-added columns" like_plain \
    "(id INT PRIMARY KEY, a INT, b INT, c INT, \`é\` INT, lockstep_n INT)" \
    "INSERT INTO @ SELECT seq, seq + 10, seq + 20, seq + 30, seq + 40, seq FROM seq_1_to_9" \
    "CHANGE id k BIGINT, CHANGE COLUMN A b INT, RENAME COLUMN b TO a, DROP c, ADD c INT DEFAULT 5, CHANGE É e INT -- , DROP a" \
    "UPDATE @ SET a = -a, c = 0 WHERE id IN (1, 5); DELETE FROM @ WHERE id = 6; INSERT INTO @ VALUES (10, 1, 2, 3, 4, 5)"
expect "generated and invisible columns, and a default that is computed" like_plain \
    "(id INT PRIMARY KEY, a INT, v INT AS (a + 1) VIRTUAL, p INT AS (a * 2) STORED, h INT INVISIBLE)" \
    "INSERT INTO @ (id, a, h) SELECT seq, seq, -seq FROM seq_1_to_9" \
    "MODIFY p INT, ADD q INT AS (a * 3) STORED, MODIFY h BIGINT, ADD INDEX (q), ADD d INT DEFAULT (a + 7)" \
    "UPDATE @ SET a = 50 WHERE id IN (1, 5); DELETE FROM @ WHERE id = 6"
expect "writes under LOCK TABLES" like_plain "(id INT PRIMARY KEY, a INT)" "INSERT INTO @ SELECT seq, 1 FROM seq_1_to_9" \
    "MODIFY a BIGINT" "LOCK TABLES @ WRITE; UPDATE @ SET a = 2 WHERE id IN (1, 5); INSERT INTO @ VALUES (10, 3);
     DELETE FROM @ WHERE id = 6; REPLACE INTO @ VALUES (1, 4); UNLOCK TABLES"
expect "new NOT NULL columns without a default" like_plain "(id INT PRIMARY KEY, a INT)" "INSERT INTO @ SELECT seq, 1 FROM seq_1_to_5" \
    "ADD e ENUM('x', 'y') NOT NULL, ADD t TEXT NOT NULL, ADD d DATE NOT NULL, ADD y YEAR NOT NULL, ADD u UUID NOT NULL,
     ADD i INET6 NOT NULL, ADD z SET('x') NOT NULL, ADD m TIME NOT NULL, FORCE" "INSERT INTO @ VALUES (6, 1)"
expect "a new column with ON UPDATE" like_plain "(id INT PRIMARY KEY, a INT)" "INSERT INTO @ SELECT seq, 1 FROM seq_1_to_5" \
    "ADD c DATETIME ON UPDATE NOW(), FORCE" "UPDATE @ SET a = 2"
for column in "online:JSON NOT NULL" "online:POINT NOT NULL" "fenced:DOUBLE DEFAULT (id / 3)" "fenced:CHAR(9) DEFAULT MONTHNAME(20200100 + id)"; do
    BY=${column%%:*} expect "a new column that a copy cannot fill: ${column#*:}" like_plain "(id INT PRIMARY KEY)" "INSERT INTO @ VALUES (1)" \
        "ADD c ${column#*:}, FORCE"
done
BY=fenced expect "conversions that round, or depend on the time zone" like_plain \
    "(id INT PRIMARY KEY, d DECIMAL(8, 3), f DOUBLE, ts TIMESTAMP(3) NULL, e ENUM('a', 'b'), v VARCHAR(9), z DATE)" \
    "INSERT INTO @ SELECT seq, seq / 7, seq / 3, '2020-01-01 12:00:00.5', 1 + seq % 2, CONCAT(seq, ' '), 0 FROM seq_1_to_9" \
    "MODIFY d DECIMAL(8, 1), MODIFY f FLOAT, MODIFY ts DATETIME, MODIFY e ENUM('b', 'c', 'a'), MODIFY v CHAR(3)"
BY=online expect "a TIMESTAMP in the key, in a default and in the partitions" like_plain \
    "(id INT, at TIMESTAMP, PRIMARY KEY (id, at)) PARTITION BY RANGE (UNIX_TIMESTAMP(at)) (PARTITION p VALUES LESS THAN MAXVALUE)" \
    "INSERT INTO @ VALUES (1, '2020-01-01')" "ADD until TIMESTAMP NOT NULL DEFAULT '2030-01-01 00:00:00', ADD KEY (until)"
BY=fenced expect "a new AUTO_INCREMENT column" like_plain "(id INT PRIMARY KEY, a INT)" "INSERT INTO @ SELECT seq, 1 FROM seq_1_to_100" \
    "ADD n TINYINT UNSIGNED AUTO_INCREMENT UNIQUE"
BY=online expect "a first primary key" like_plain "(id INT, a INT)" "INSERT INTO @ VALUES (2, 1), (1, 2)" "ADD PRIMARY KEY (id)"
for i in 1 2; do must sql "$i" "SET GLOBAL wsrep_mode = 'REQUIRED_PRIMARY_KEY,STRICT_REPLICATION', GLOBAL innodb_force_primary_key = 1"; done
expect "a server that demands primary keys" like_plain "(id INT PRIMARY KEY, d DECIMAL(5, 1))" "INSERT INTO @ VALUES (1, 1.5)" "MODIFY d DECIMAL(9, 2)"
for column in "VARCHAR(9) DEFAULT '😀'" "ENUM('😀', 'x') NOT NULL" "VARBINARY(2) DEFAULT 0xff80" "FLOAT DEFAULT 1234567.8"; do
    BY=fenced expect "and cannot print $column" like_plain "(id INT PRIMARY KEY, v $column) CHARSET utf8mb4" "DO 0" "MODIFY id BIGINT"
    expect_same "which is kept" 1 "$(ask 1 "INSERT INTO t.ours (id) VALUES (1); INSERT INTO t.plain (id) VALUES (1);
        SELECT HEX(ours.v) = HEX(plain.v) FROM t.ours, t.plain")"
done
for i in 1 2; do must sql "$i" "SET GLOBAL wsrep_mode = '', GLOBAL innodb_force_primary_key = 0"; done
expect "a text key in another character set and order" like_plain \
    "(k VARCHAR(9), i INT, v TEXT, PRIMARY KEY (k, i)) CHARSET latin1" \
    "INSERT INTO @ VALUES ('a', 1, 'ä'), ('B', 1, 'ö'), ('B', 2, NULL), ('ü', 1, ''), ('z''', 1, 'x'), ('é', 1, 'y')" \
    "CONVERT TO CHARACTER SET utf8mb4 COLLATE utf8mb4_bin" \
    "UPDATE @ SET k = 'A' WHERE k = 'a'; UPDATE @ SET v = 'é' WHERE k = 'ü'; DELETE FROM @ WHERE k = 'é'"
expect "a wider primary key, and partitions" like_plain "(id INT PRIMARY KEY, p INT NOT NULL)" \
    "INSERT INTO @ SELECT seq, seq FROM seq_1_to_9" "DROP PRIMARY KEY, ADD PRIMARY KEY (p, id) PARTITION BY HASH (p) PARTITIONS 2" \
    "UPDATE @ SET p = p + 1 WHERE id IN (1, 5)"
expect "AUTO_INCREMENT keeps its counter and the id 0" like_plain "(id INT AUTO_INCREMENT PRIMARY KEY, a INT)" \
    "INSERT INTO @ VALUES (0, 0), (1, 1), (2, 2); ALTER TABLE @ AUTO_INCREMENT = 500" "MODIFY id BIGINT AUTO_INCREMENT"
expect "an empty table" like_plain "(id DATETIME PRIMARY KEY, a INT)" "DO 0" "ADD INDEX (a)"

odd="a.b \`'\\% é;-- $(printf 'x%.0s' {1..50})"
quoted="\`${odd//\`/\`\`}\`"
must client 1 --default-character-set=utf8mb4 --binary-mode t -e "CREATE TABLE $quoted (\`i\`\`d%s\` INT PRIMARY KEY, \`a,'b\` INT) SELECT 1 AS \`i\`\`d%s\`, 2 AS \`a,'b\`"
expect "a name of 64 odd characters" ctl_exits 0 1 alter "t.$quoted" "CHANGE \`a,'b\` \`c)\` BIGINT COMMENT 'x, DROP y; \\' --';"
expect_same "keeps its row" 2 "$(ask 2 "SELECT \`c)\` FROM t.$quoted")"
expect "nothing is left of these" nothing_left

# is_refused TABLE CHANGE REGEX: as a copy.
is_refused() {
    local before
    before=$(ask 1 "SHOW STATUS LIKE 'wsrep_last_committed'")
    ctl_exits 4 1 alter "$1" "$2" --method=copy && ctl_said "$3" && values_are '=' "$before" "$(ask 1 "SHOW STATUS LIKE 'wsrep_last_committed'")"
}
must run 1 "CREATE TABLE keyless (a INT); CREATE TABLE parent (id INT PRIMARY KEY, a INT); CREATE VIEW v AS SELECT 1;
    CREATE TABLE child (id INT PRIMARY KEY, p INT, CONSTRAINT up FOREIGN KEY (p) REFERENCES parent (id));
    CREATE TABLE audited (id INT PRIMARY KEY, a INT); CREATE TRIGGER audit BEFORE INSERT ON audited FOR EACH ROW SET NEW.a = 1;
    CREATE TABLE history (id INT PRIMARY KEY, a INT) WITH SYSTEM VERSIONING; CREATE TABLE prefix (k TEXT, PRIMARY KEY (k(5)));
    CREATE TABLE cased (k VARCHAR(5) COLLATE latin1_bin PRIMARY KEY); INSERT INTO cased VALUES ('a'), ('A')"
must rows_table a 1000
expect "no primary key" is_refused t.keyless FORCE "no primary key.*plain ALTER TABLE"
expect "a parent" is_refused t.parent FORCE "foreign key up from t.child to t.parent"
expect "a child" is_refused t.child "DROP FOREIGN KEY up, FORCE" "foreign key up"
expect "a trigger" is_refused t.audited FORCE "has the trigger .*, which would stay"
expect "system versioning" is_refused t.history FORCE "system-versioned"
expect "a view" is_refused t.v FORCE "not a table"
expect "a missing table" is_refused t.nope FORCE "no such table"
expect "a key prefix" is_refused t.prefix FORCE "column prefix"
must run 1 "CREATE TABLE unpadded (k CHAR(4) COLLATE utf8mb4_general_nopad_ci PRIMARY KEY)"
expect "a key without padding" is_refused t.unpadded FORCE "NO PAD"
expect "keys that a new collation makes equal" is_refused t.cased "MODIFY k VARCHAR(5) COLLATE latin1_general_ci" "2 rows have"
expect "a unique key on a new constant column" is_refused t.a "ADD c INT NOT NULL, ADD UNIQUE (c)" "1000 rows have"
expect "another engine, which ALGORITHM=INSTANT does not stop" is_refused t.a ENGINE=Aria "only InnoDB"
expect "dropping the primary key" is_refused t.a "DROP PRIMARY KEY" "would have no primary key"
expect "a key whose values change" is_refused t.a "MODIFY id FLOAT" "may convert its values differently"
expect "another key" is_refused t.a "DROP PRIMARY KEY, ADD PRIMARY KEY (n)" "could not be found"
must run 1 "CREATE TRIGGER caller AFTER DELETE ON audited FOR EACH ROW UPDATE a SET n = 0"
expect "a table that a trigger writes to" is_refused t.a FORCE "the trigger or routine .* may write to it"
must run 1 "DROP TRIGGER caller"
expect "a partition exchange" is_refused t.a "EXCHANGE PARTITION p WITH TABLE t.parent" "single partitions"
expect "a syntax error" is_refused t.a "ADD ADD" "the server rejects the change"
must sql 2 "CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = $(node_port 1), MASTER_USER = 'app'; START SLAVE SQL_THREAD"
expect "a replica" is_refused t.a FORCE "node2 is a replica"
must sql 2 "STOP SLAVE; RESET SLAVE ALL"
expect "a second statement is invalid" ctl_exits 2 1 alter t.a "FORCE; DROP TABLE t.a"
expect "instant changes run on a table with a trigger" ctl_exits 0 1 alter t.audited "ADD b INT"
expect "and drop a foreign key with its index" ctl_exits 0 1 alter t.child "DROP FOREIGN KEY up, DROP INDEX up, ADD c INT"
expect "instantly" ctl_said "Changed t.child instantly"

# fails_on CHANGE STATEMENT REGEX: the statement succeeds during the copy, which then gives up and cleans up.
fails_on() {
    rows_table a 1000 && alter_slowly 1 t.a "$1" && run 2 "SET wsrep_sync_wait = 15; $2" && alter_ends 1 && ctl_said "$3" &&
        ctl_said "The table is unchanged, and the copy has been removed" && nothing_left 1
}
expect "a value that does not fit" ctl_exits 1 1 alter t.a "MODIFY n TINYINT"
expect "is named" ctl_said "a row does not fit the changed table: .*Out of range"
expect "a division by zero" ctl_exits 1 1 alter t.a "ADD q INT AS (10 DIV (n - 1)) STORED"
expect "is named too" ctl_said "Division by 0"
expect "and nothing is left" nothing_left
expect "a large value arrives" fails_on "MODIFY n SMALLINT" "UPDATE a SET n = 99999 WHERE id = 900" "Out of range"
expect_same "and is kept" 99999 "$(ask 1 "SELECT n FROM t.a WHERE id = 900")"
expect "or arrives from a session without diagnostics" fails_on "MODIFY n SMALLINT" \
    "SET max_error_count = 0; UPDATE a SET n = 99999 WHERE id = 1" "written meanwhile does not fit"
expect "a value arrives past a new CHECK" fails_on "ADD CHECK (n > 0)" \
    "SET check_constraint_checks = 0; INSERT INTO a VALUES (0, 0, 'x')" "CONSTRAINT .* failed"
expect "a duplicate arrives" fails_on "ADD UNIQUE (n)" "UPDATE a SET n = 1 WHERE id = 900" "Duplicate entry"
expect_same "and both rows are kept" "1 900" "$(ask 1 "SELECT id FROM t.a WHERE n = 1")"
expect "a duplicate of a row that is not copied yet" fails_on "ADD UNIQUE (n)" "INSERT INTO a VALUES (0, 20, '')" "Duplicate entry"
expect "another ALTER, after which writes still work" fails_on FORCE "ALTER TABLE a DROP s; UPDATE a SET n = 0 WHERE id = 9" \
    "another statement has altered the table"
expect "a new trigger" fails_on FORCE "CREATE TRIGGER late BEFORE INSERT ON a FOR EACH ROW SET NEW.n = 1" "created a trigger"
expect "a rename" fails_on FORCE "RENAME TABLE a TO b" "dropped or renamed the table"

# after_pause STATEMENT: it runs between two runs of one copy.
after_pause() {
    rows_table a 100 && alter_slowly 1 t.a FORCE && alter_signal INT && alter_ends 130 && run 1 "${1//@/$(our_tables 1 _new)}"
}
must after_pause "TRUNCATE a"
expect "TRUNCATE is noticed" ctl_exits 1 2 alter t.a FORCE
expect_same "and no row is back" 0 "$(ask 1 "SELECT COUNT(*) FROM t.a")"
must after_pause "UPDATE @ SET s = 'S1' WHERE id = 1"
expect "a copy that differs is noticed" ctl_exits 1 2 alter t.a FORCE
expect "by the comparison" ctl_said "differ from their copies"
must after_pause "CREATE TABLE late (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES a (id))"
expect "a new foreign key is refused" ctl_exits 4 2 alter t.a FORCE --method=copy
expect "--cancel removes the copy" ctl_exits 0 2 alter t.a --cancel
expect "all of it" nothing_left
must run 1 "DROP TABLE late"
must after_pause "DO 0"
expect "a mistyped change is refused" ctl_exits 4 2 alter t.a "MODIFY nope INT"
expect "and keeps the copy" is_copying 1
expect "another change replaces it" ctl_exits 0 2 alter t.a "ADD INDEX (n)"
expect "and says so" ctl_said "Removed the unfinished copy of an earlier run: FORCE"

must rows_table a 100
must alter_until "^RENAME TABLE" 1 1 t.a FORCE --method=copy
must run 2 "TRUNCATE a"
must alter_signal CONT
expect "a TRUNCATE just before the rename is reported" alter_ends 1
expect "  with what to do" grep -q "truncated or rebuilt the table, just before the rename" "$LS_WORK/alter.err"
must run 1 "DROP TABLE $(our_tables 1 _kept)"

# The states in which a run is killed just before and just after its rename.
must rows_table a 100
must alter_slowly 1 t.a "MODIFY n SMALLINT"
must alter_signal KILL
must alter_ends 137
shadow=$(our_tables 1 _new)
must run 1 "REPLACE INTO $shadow SELECT * FROM a; UPDATE $(our_tables 1 _job) SET phase = 'swap'"
expect "just before the rename, a write that does not fit is refused" refused 1264 1 "INSERT INTO t.a VALUES (0, 99999, '')"
must run 1 "RENAME TABLE a TO ${shadow%new}old, $shadow TO a"
expect "the next run finds the change made" ctl_exits 0 2 alter t.a "MODIFY n SMALLINT" --json
expect "and does not make it again" ctl_json 'j["changed"] and j["copied_rows"] == 0 and not j["unfinished"]'
expect "nothing is left" nothing_left

must run 1 "CREATE USER owner@'%'$IDENTIFIED; GRANT ALL ON t.* TO owner@'%'; CREATE USER writer@'%'$IDENTIFIED; GRANT INSERT ON t.a TO writer@'%';
    DROP USER IF EXISTS ''@localhost; SET GLOBAL log_bin_trust_function_creators = OFF"
ALTER_USER=owner alter_launch 1 t.a "MODIFY n BIGINT" --method=copy
expect "an account that may not create triggers is refused a copy" alter_ends 4
must run 1 "SET GLOBAL log_bin_trust_function_creators = ON"
ALTER_USER=owner must alter_slowly 1 t.a "MODIFY n BIGINT"
expect "writers need no privilege on the copy" client 2 --user=writer -e "INSERT INTO t.a VALUES (0, 0, '')"
must alter_signal INT
must alter_ends 130
ALTER_USER=owner alter_launch 1 t.a "MODIFY n BIGINT"
expect "privileges on the database then suffice" alter_ends 0
expect "nothing is left" nothing_left 2
expect "both nodes have the same rows" tables_equal "1 2" t.a t.ours
