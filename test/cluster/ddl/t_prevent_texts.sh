# A write that the server replicates as text, or not at all, is refused unless each node gets the same rows from it.
# That concerns binlog_format=STATEMENT and MIXED, and tables that are versioned by transaction ids.
# shellcheck shell=bash source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
THREADS=1 # so that one lock holds back all that a node applies
other_engines keep
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t"
periods="s BIGINT UNSIGNED AS ROW START INVISIBLE, e BIGINT UNSIGNED AS ROW END INVISIBLE, PERIOD FOR SYSTEM_TIME (s, e)"
must run 1 "CREATE TABLE a (id INT AUTO_INCREMENT PRIMARY KEY, v VARCHAR(64)); CREATE TABLE b LIKE a; CREATE TABLE gate LIKE a;
    CREATE TABLE filled (id INT PRIMARY KEY, v CHAR(36) DEFAULT UUID()); CREATE TABLE own (id INT) ENGINE=MyISAM;
    CREATE TABLE fired LIKE a; CREATE TRIGGER fire BEFORE INSERT ON fired FOR EACH ROW SET NEW.v = UUID();
    CREATE FUNCTION fresh() RETURNS CHAR(36) NO SQL RETURN UUID(); CREATE VIEW seen AS SELECT UUID() v;
    CREATE TABLE past (id INT AUTO_INCREMENT PRIMARY KEY, v VARCHAR(64), $periods) WITH SYSTEM VERSIONING;
    CREATE TABLE noted LIKE a; CREATE TRIGGER note AFTER INSERT ON noted FOR EACH ROW INSERT INTO past VALUES (NEW.id, NEW.v);
    INSERT INTO own VALUES (1)"
rows() { run "$1" "SET wsrep_sync_wait = 1; SELECT CONCAT('[', IFNULL(GROUP_CONCAT(id, '=', IFNULL(v, 'NULL') ORDER BY id), ''), ']') FROM $2"; }
has_rows() { values_are '=' "$2 $2" "$(rows 1 "$1") $(rows 2 "$1")"; }
agree_on() { has_rows "$1" "$(rows 1 "$1")"; }
text="SET binlog_format = STATEMENT"

printf '1\tone\n' >"$LS_WORK/rows.txt"
load="LOAD DATA LOCAL INFILE '$LS_WORK/rows.txt' INTO TABLE b"
if ! has_patches; then # such a node forces row events
    expect "statements in another format commit" run 1 "$text; $load; INSERT INTO fired VALUES (); INSERT INTO a (v) SELECT v FROM seen"
    expect "  with equal rows" tables_equal "1 2" t.a t.b t.fired
    expect "a table that is versioned by transaction ids takes none" is_refused 1 "INSERT INTO noted VALUES (7, 'row')" "by timestamps"
    exit 0
fi
for format in MIXED STATEMENT; do
    expect "LOAD DATA under $format is refused" is_refused 1 "SET binlog_format = $format; $load" "SET SESSION binlog_format=ROW"
done
expect "  and has loaded nothing" has_rows b "[]"
must run 1 "SET SESSION binlog_format=ROW; $load"
expect "  unlike under ROW" has_rows b "[1=one]"

while IFS='|' read -r hazard statement; do
    expect "a text that depends on $hazard is refused" is_refused 1 "$text; $statement" "depends on $hazard.*binlog_format=ROW"
done <<'END'
UUID|INSERT INTO a (v) VALUES (UUID())
a variable|INSERT INTO a (v) VALUES (@@server_id)
a trigger|INSERT INTO fired VALUES ()
a default|INSERT INTO filled (id) VALUES (1)
a stored function|INSERT INTO a (v) VALUES (fresh())
a view|INSERT INTO a (v) SELECT v FROM seen
a table outside InnoDB|INSERT INTO a (v) SELECT id FROM own
a temporary table|CREATE TEMPORARY TABLE x (n INT); INSERT INTO x VALUES (1); INSERT INTO a (v) SELECT n FROM x
LIMIT without ORDER BY|UPDATE b SET v = 'some' LIMIT 1
END
expect "  and none has left a row" has_rows a "[]"
expect "the advice works" run 1 "SET SESSION binlog_format=ROW; INSERT INTO a (v) VALUES (UUID())"
for format in MIXED STATEMENT; do
    run 1 "SET binlog_format = $format, @v = 'mine'; INSERT INTO a (v) VALUES (@v)" 2>/dev/null # it needs log_bin
    expect "a user variable under $format is replicated or refused" agree_on a
done
expect "a text that means the same everywhere commits" run 1 "$text; BEGIN; INSERT INTO a (v) VALUES (NOW(6)), (RAND());
    INSERT INTO a (v) VALUES (LAST_INSERT_ID()); UPDATE a SET v = CONCAT(v, '@') ORDER BY id LIMIT 1;
    REPLACE INTO b SELECT 2, BIT_XOR(CRC32(v)) FROM a; INSERT INTO a (v) SELECT seq FROM seq_1_to_2; COMMIT"
expect "  with equal rows" agree_on a
expect "  in both tables" agree_on b

expect "a table that is versioned by transaction ids takes plain DML" run 1 "INSERT INTO past VALUES (1, 'a'), (2, 'b');
    UPDATE past SET v = 'c' WHERE id = 1; DELETE FROM past WHERE id = 2"
while IFS='|' read -r reason statement; do
    expect "  but not $statement" is_refused 1 "$statement" "$reason.*by timestamps"
done <<'END'
AUTO_INCREMENT|INSERT INTO past (v) VALUES ('id')
a variable|UPDATE past SET v = @@server_id
a trigger|INSERT INTO noted VALUES (7, 'row')
a join|UPDATE past, b SET past.v = 'j', b.v = CONCAT(b.v, 'j') WHERE b.id = past.id
READ COMMITTED|SET TRANSACTION ISOLATION LEVEL READ COMMITTED; UPDATE past SET v = 'd'
END
run 1 "SET @v = 'mine'; UPDATE past SET v = @v" 2>/dev/null
expect "  a user variable is replicated or refused" agree_on past
run 1 "UPDATE past SET v = 'c'; EXECUTE IMMEDIATE 'UPDATE past SET v = ?' USING 'c'" 2>/dev/null
expect "  and the nodes have the same rows" has_rows past "[1=c]"

# node2 orders its UPDATE before it has applied a row that the statement would change on node1.
must session_open gate 2
must tables_equal "1 2" t.gate
sent=$(status 2 wsrep_replicated)
has_sent() { [ "$(status 2 wsrep_replicated)" -gt "$sent" ]; }
must is_silent session gate "LOCK TABLES t.gate READ"
must run 1 "INSERT INTO gate VALUES (); INSERT INTO b VALUES (9, 'new')"
run 2 "$text, wsrep_sync_wait = 0, wsrep_retry_autocommit = 0; UPDATE b SET v = 'all'" 2>"$LS_WORK/answer" &
writer=$!
must wait_until 20 has_sent
must session gate "UNLOCK TABLES"
wait "$writer"
expect "a text conflicts with a concurrent write to its table" grep -q "^ERROR 1213 " "$LS_WORK/answer"
expect "  so the nodes are equal" agree_on b

must sql 1 "SET GLOBAL wsrep_provider_options = 'ddl.unsafe=report'"
expect "ddl.unsafe=report lets an unsafe text commit" run 1 "$text; INSERT INTO a (v) VALUES (UUID())"
expect "  with a warning" log_says 1 "Committing an unsafe transaction"
