# Migrations that number rows, or fill them from RAND(), run and give all nodes the same rows.
# shellcheck shell=bash disable=SC2016 source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
without_switch
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t"
must session_open first 1
migrates() { run "${3:-1}" "$2" && tables_equal "1 2" "t.$1"; }
column() { run 2 "SET wsrep_sync_wait = 1; SELECT $1" | paste -sd ' '; }
number="ADD id INT AUTO_INCREMENT PRIMARY KEY"
words() { crossed "$1" "(w VARCHAR(9))" "('a'), ('b')" "('A'), ('c')"; }

say "  the counter"
must counted wider
expect "a new column takes over" migrates wider \
    "ALTER TABLE wider CHANGE id old_id INT NOT NULL, DROP PRIMARY KEY, ADD id BIGINT AUTO_INCREMENT PRIMARY KEY"
expect "  and goes on from the counter of the client's node" test "$(column "MIN(id) FROM wider")" -gt 500
must counted zeros
expect "a column with zeros takes over" migrates zeros \
    "ALTER TABLE t . \`zeros\` WAIT 9 MODIFY id INT, MODIFY n INT AUTO_INCREMENT, ADD KEY (n)"
must counted anew
expect "the old column is dropped" migrates anew "ALTER TABLE anew DROP id, ADD k SERIAL"
expect_same "  and the numbers begin again" 1 "$(column "MIN(k) FROM anew")"
must counted named
expect "the statement names the start" migrates named "ALTER TABLE named MODIFY id INT, ADD k SERIAL, AUTO_INCREMENT 70"
expect_same "  which counts" 70 "$(column "MIN(k) FROM named")"
must counted forced
expect "the session has an insert_id" migrates forced "SET insert_id = 900; ALTER TABLE forced DROP id, ADD k SERIAL, ALGORITHM=COPY"
expect_same "  which counts" 900 "$(column "MIN(k) FROM forced")"
must words steps
expect "the session has its own increment and offset" migrates steps "SET GLOBAL wsrep_auto_increment_control = OFF;
    SET auto_increment_increment = 5, auto_increment_offset = 3; ALTER TABLE steps $number; SET GLOBAL wsrep_auto_increment_control = ON"
expect_same "  which count" "15 3 3" "$(column "CONCAT_WS(' ', MAX(id) - MIN(id), MIN(id % 5), MAX(id % 5)) FROM steps")"

say "  a table without a key"
must crossed log "(at TIMESTAMP NULL, line TEXT, f FLOAT, e ENUM('x', 'y'), g POINT)" \
    "('2020-01-03', 'c', 1, 'x', NULL), ('2020-01-01', CONCAT(REPEAT('.', 3000), 'z'), 0, 'y', POINT(1, 1))" \
    "('2020-01-02', NULL, NULL, NULL, NULL), ('2020-01-01', CONCAT(REPEAT('.', 3000), 'Z'), 0, 'y', POINT(1, 1))"
expect "it gets numbers" migrates log "ALTER TABLE log $number FIRST"
expect_same "  by its times" "1 1 2 3" "$(column "DAY(at) FROM log ORDER BY id")"
expect_same "  and no other column" 0 "$(definition 2 log | grep -c lockstep)"
must run 1 "CREATE TABLE rekeyed (k INT PRIMARY KEY); INSERT INTO rekeyed VALUES (7), (8), (9)"
expect "its key is replaced in two steps, on another node" migrates rekeyed "ALTER TABLE rekeyed DROP PRIMARY KEY; ALTER TABLE rekeyed $number" 2
expect_same "  in the old key's order" "7 8 9" "$(column "k FROM rekeyed ORDER BY id")"
must crossed gaps "(n INT, w CHAR(1))" "(0, 'a'), (5, 'b')" "(NULL, 'c'), (0, 'd')"
expect "its zeros and NULLs get numbers" migrates gaps "ALTER TABLE gaps MODIFY n INT AUTO_INCREMENT, ADD KEY (n)"
must crossed twins "(w CHAR(1), n INT)" "('a', 2), ('b', 2)" "('a', 1), ('c', 1)"
expect "ALTER IGNORE is refused" is_refused 1 "ALTER IGNORE TABLE twins ADD UNIQUE (w)" "ORDER BY"
expect "  until the table has one order" migrates twins "ALTER TABLE twins ORDER BY w, n; ALTER IGNORE TABLE twins ADD UNIQUE (w)"
must crossed parts "(n INT) PARTITION BY HASH (n) PARTITIONS 2" "(1), (2)" "(3), (4)"
expect "it has partitions" migrates parts "ALTER TABLE parts ADD id INT AUTO_INCREMENT, ADD KEY (id)"
must words halfway
must run 1 "ALTER TABLE halfway ADD lockstep_sort INT AS (1) VIRTUAL INVISIBLE"
expect "an earlier sort was interrupted" migrates halfway "ALTER TABLE halfway $number"
must words failing
expect "the client gets its statement's error" refused 1060 1 "ALTER TABLE t.failing ADD w SERIAL"
expect_same "  and the table is as it was" 0 "$(definition 2 failing | grep -c lockstep)"

say "  RAND()"
must words dice
expect "it gives the same values" migrates dice "ALTER TABLE dice ADD r DOUBLE DEFAULT (RAND()), ADD s INT DEFAULT (1e6 * RAND(4));
    SET STATEMENT div_precision_increment = 7 FOR ALTER TABLE dice ADD q DOUBLE DEFAULT RAND()"
expect_same "  another for each row and statement" "4 0" "$(column "CONCAT_WS(' ', COUNT(DISTINCT r), SUM(r = q)) FROM dice")"
expect "  also from the client's seeds" migrates dice \
    "SET STATEMENT rand_seed1 = 12345678, rand_seed2 = 87654321 FOR ALTER TABLE dice ADD p DOUBLE DEFAULT RAND(), ALGORITHM=COPY"
expect "  but not without a copy" is_refused 1 "ALTER TABLE dice ADD o DOUBLE DEFAULT RAND(), ALGORITHM=INSTANT" "from RAND"

say "  sessions"
must counted locked
expect "LOCK TABLES, and a wider key" migrates locked "LOCK TABLES locked WRITE; ALTER TABLE locked MODIFY id BIGINT NOT NULL AUTO_INCREMENT"
expect "  a new counter" migrates locked "LOCK TABLES locked WRITE; ALTER TABLE locked MODIFY id INT, ADD k SERIAL"
must words held
expect "  no key" migrates held "SET autocommit = 0; LOCK TABLES held WRITE; ALTER TABLE held $number; INSERT INTO held (w) VALUES ('z'); COMMIT"
expect "  an empty table" migrates bare "CREATE TABLE bare (n INT); LOCK TABLES bare WRITE; ALTER TABLE bare ADD u UUID DEFAULT UUID()"
must words stored
must counted prepared
expect "a procedure" migrates stored "CREATE PROCEDURE p() ALTER TABLE stored ADD IF NOT EXISTS id SERIAL; CALL p(); CALL p()"
expect "a prepared statement" migrates prepared "PREPARE s FROM 'ALTER TABLE prepared MODIFY id INT, ADD IF NOT EXISTS k SERIAL'; EXECUTE s; EXECUTE s"
must crossed '`a"ä```' '(`ö b` CHAR(1))' "('a')" "('A')"
expect "Latin-1, and an odd sql_mode" client 1 --default-character-set=latin1 t \
    -e "SET sql_mode = 'ORACLE,NO_BACKSLASH_ESCAPES,EMPTY_STRING_IS_NULL'; ALTER TABLE \"a\"\""$'\xe4'"\`\" $number"
expect_same "  give equal rows" "$(run 1 'SELECT * FROM `a"ä```' | paste -sd ' ')" "$(column '* FROM `a"ä```')"
must words hidden
expect "a temporary table of the same name" run 1 "CREATE TEMPORARY TABLE hidden (other INT); ALTER TABLE hidden $number"
must words guarded
must sql 1 "CREATE USER migrator$IDENTIFIED; GRANT CREATE, INSERT ON t.* TO migrator"
as_migrator() { client 1 --user=migrator t -e "ALTER TABLE guarded $number" 2>&1; }
expect "an account needs the privilege ALTER" grep -q "^ERROR 1142" <<<"$(as_migrator)"
must sql 1 "GRANT ALTER ON t.* TO migrator"
expect "  and no further one" as_migrator

say "  other sessions"
must run 1 "CREATE TABLE awaited (n INT)"
must is_silent session first "LOCK TABLES t.awaited WRITE"
run 1 "ALTER TABLE awaited ADD u UUID DEFAULT UUID()" &
migration=$!
is_waiting() { [ "$(sql 1 "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE INFO LIKE 'ALTER%' AND TIME > 2")" = 1 ]; }
expect "a statement waits for the lock of another session" wait_until 30 is_waiting
expect "  and holds up no commit" sql_within 20 2 "INSERT INTO t.rekeyed (k) VALUES (1)"
must session first "UNLOCK TABLES"
expect "  and then runs" wait "$migration"

must run 1 "CREATE TABLE busy (n INT, w CHAR(36))"
write() { while [ ! -e "$LS_WORK/enough" ]; do yes "INSERT INTO busy (n, w) VALUES ($1, UUID());" | head -200 | client "$1" --force t; done 2>/dev/null; }
write 1 &
writers=($!)
write 2 &
writers+=($!)
has_rows() { [ "$(column "COUNT(DISTINCT n) = 2 AND COUNT(*) > 100 FROM busy")" = 1 ]; }
must wait_until 60 has_rows
expect "a table that both nodes write gets numbers" run 1 "ALTER TABLE busy $number"
touch "$LS_WORK/enough"
wait "${writers[@]}"
expect "all tables are equal" ctl_exits 0 1 verify t
