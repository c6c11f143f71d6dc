# A write whose row events would give the other nodes other rows is refused, and the advice in its error works.
# shellcheck shell=bash source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t"
on_both() { values_are '=' "$2 $2" "$(run 1 "SET wsrep_sync_wait = 15; $1") $(run 2 "SET wsrep_sync_wait = 15; $1")"; }
shared=
has_patches || shared="LOCK=SHARED" # from MariaDB 11.2 on, such a node refuses an online copy of partitions
fails_with() { run 1 "$2" 2>&1 | grep -q "^ERROR $1 "; }

must run 1 "CREATE TABLE body (id INT PRIMARY KEY, n INT, b TEXT) WITH SYSTEM VERSIONING; INSERT INTO body VALUES (1, 0, 'text')"
noblob="SET binlog_row_image = NOBLOB"
expect "an update that would lose an old TEXT is refused" is_refused 1 "$noblob; UPDATE body SET n = 1" "binlog_row_image=FULL"
must run 1 "$noblob; SET SESSION binlog_row_image=FULL; UPDATE body SET n = 2"
expect "other writes need no full image" run 1 "$noblob; UPDATE body SET b = 'new'; INSERT INTO body (id) VALUES (2); DELETE FROM body"
expect "  and all versions are equal" is_equal body

must run 1 "CREATE TABLE past (id INT PRIMARY KEY, n INT) WITH SYSTEM VERSIONING PARTITION BY SYSTEM_TIME LIMIT 2 PARTITIONS 4;
    INSERT INTO past VALUES (1, 0), (2, 0), (3, 0); UPDATE past SET n = 1; UPDATE past SET n = 2"
expect "DELETE HISTORY is refused for partitions with a LIMIT" is_refused 1 "DELETE HISTORY FROM past" "SYSTEM_TIME INTERVAL"
expect "  and changes no node" on_both "SELECT COUNT(*) FROM past FOR SYSTEM_TIME ALL" 9
must run 1 "ALTER TABLE past $shared PARTITION BY SYSTEM_TIME INTERVAL 1 HOUR PARTITIONS 4; DELETE HISTORY FROM past"
expect "  but works by INTERVAL" on_both "SELECT COUNT(*) FROM past FOR SYSTEM_TIME ALL" 3

# Two writers overlap on node1, whose first partition is then full for the second. On node2 that one comes first.
must run 1 "CREATE TABLE kept (id INT PRIMARY KEY, n INT) WITH SYSTEM VERSIONING PARTITION BY SYSTEM_TIME LIMIT 2 PARTITIONS 4;
    INSERT INTO kept VALUES (1, 0), (2, 0), (3, 0), (4, 0); CREATE TABLE blank (id INT PRIMARY KEY, n INT) WITH SYSTEM VERSIONING"
must session_open first 1
must is_silent session first "BEGIN; UPDATE t.kept SET n = 1 WHERE id = 1; UPDATE t.kept SET n = 1 WHERE id = 2"
must run 1 "UPDATE kept SET n = 1 WHERE id = 3"
must run 2 "SET wsrep_sync_wait = 1; DO (SELECT COUNT(*) FROM kept)"
must is_silent session first COMMIT
in_first() { run "$1" "SET wsrep_sync_wait = 1; SELECT GROUP_CONCAT(id ORDER BY id) FROM kept PARTITION (p0)"; }
expect_different "with a LIMIT, each node chooses the partition of an old version" "$(in_first 1)" "$(in_first 2)"
for clause in "TRUNCATE PARTITION p0" "DROP PARTITION p0" "EXCHANGE PARTITION p1 WITH TABLE blank" "CONVERT PARTITION p1 TO TABLE old"; do
    expect "  so $clause is refused" is_refused 1 "ALTER TABLE kept $clause" "SYSTEM_TIME INTERVAL"
done
expect "  and all versions are equal" on_both "SELECT COUNT(*) FROM kept FOR SYSTEM_TIME ALL" 7
must run 1 "ALTER TABLE kept ADD PARTITION PARTITIONS 1; ALTER TABLE kept $shared PARTITION BY SYSTEM_TIME INTERVAL 1 YEAR PARTITIONS 4; ALTER TABLE kept DROP PARTITION p0"
expect "  but a partition by INTERVAL can be dropped" on_both "SELECT COUNT(*) FROM kept FOR SYSTEM_TIME ALL" 4

must run 1 "CREATE TABLE p (a INT, id INT, w BLOB, PRIMARY KEY (a, id), UNIQUE (w) USING HASH); CREATE TABLE lone LIKE p;
    CREATE TABLE c (a INT PRIMARY KEY, FOREIGN KEY (a) REFERENCES p (a) ON DELETE CASCADE);
    INSERT INTO p VALUES (1, 1, 'x'); INSERT INTO lone VALUES (1, 1, 'x'); INSERT INTO c VALUES (1)"
committed="SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED"
duplicate="INSERT IGNORE INTO p VALUES (1, 2, 'x')"
expect "a duplicate whose removal would cascade is refused" is_refused 1 "$committed; $duplicate" "REPEATABLE READ"
expect "  but not under REPEATABLE READ" run 1 "$duplicate"
level=$committed
has_patches || level="DO 0" # such a node refuses the statement, and not just a duplicate
expect "  nor a new row, or a duplicate without children" run 1 "$level; INSERT IGNORE INTO p VALUES (2, 1, 'y');
    $committed; INSERT IGNORE INTO lone VALUES (1, 2, 'x'); REPLACE INTO lone VALUES (1, 3, 'x')"
expect "  and the child stays" on_both "SELECT CONCAT(COUNT(*), (SELECT COUNT(*) FROM p), (SELECT id FROM lone)) FROM c" 123

must run 1 "CREATE SEQUENCE s INCREMENT BY 0 NOCACHE; CREATE TABLE drawn (id INT DEFAULT NEXTVAL(s) PRIMARY KEY)"
expect "an INSERT into a sequence is refused" is_refused 1 "INSERT INTO s VALUES (5, 1, 9, 1, 0, 0, 0, 0)" "ALTER SEQUENCE"
expect "  unlike its use" run 1 "ALTER SEQUENCE s MAXVALUE 99 INCREMENT BY 0 NOCACHE; DO SETVAL(s, 5); INSERT INTO drawn VALUES (DEFAULT), (NEXTVAL(s))"
expect "  so its definition is equal" on_both "SELECT maximum_value FROM s" 99

must run 1 "CREATE TABLE swapped (id INT PRIMARY KEY); INSERT INTO swapped VALUES (1); CREATE TABLE spare LIKE swapped"
for lock in "DO 0" "LOCK TABLES swapped WRITE"; do
    expect "DISCARD TABLESPACE is refused" is_refused 1 "$lock; ALTER TABLE swapped DISCARD TABLESPACE" "wsrep_on=OFF"
done
expect "  and the rows stay" on_both "SELECT id FROM swapped" 1
expect "  unless the session is local" run 1 "SET SESSION wsrep_on=OFF; ALTER TABLE spare DISCARD TABLESPACE"

if has_patches; then # other nodes do not stream
    must session_open stream 1
    streamed="SET wsrep_trx_fragment_size = 1; UPDATE t.swapped SET id = id + 1; BEGIN; DO (SELECT 1 FROM t.swapped)"
    session stream "$streamed; SAVEPOINT a; INSERT INTO t.swapped VALUES (7); ROLLBACK TO a; COMMIT" >"$LS_WORK/answer"
    expect "a stream that returns before its first write is rolled back" grep -q "^ERROR 1213 " "$LS_WORK/answer"
    expect "  but not one that sets the savepoint again" is_silent session stream "$streamed; SAVEPOINT a;
        INSERT INTO t.swapped VALUES (8); SAVEPOINT a; INSERT INTO t.swapped VALUES (9); ROLLBACK TO a; COMMIT"
    expect "  and no fragment stays" eventually on_both "SELECT COUNT(*) FROM mysql.wsrep_streaming_log" 0
    expect "  nor a row that was taken back" on_both "SELECT GROUP_CONCAT(id) FROM swapped" 3,8
fi

must run 1 "CREATE TABLE parent (id INT PRIMARY KEY); INSERT INTO parent VALUES (1), (2);
    CREATE TABLE child (id INT AUTO_INCREMENT PRIMARY KEY, n INT UNIQUE, p INT, FOREIGN KEY (p) REFERENCES parent (id))
    WITH SYSTEM VERSIONING; INSERT INTO child VALUES (1, 1, 1)"
if has_patches; then
    expect "REPLACE of a versioned row takes another parent" run 1 "REPLACE INTO child (n, p) VALUES (1, 2)"
    expect "  but no missing one" fails_with 1452 "REPLACE INTO child (n, p) VALUES (1, 9)"
else
    expect "REPLACE of a versioned row is refused" is_refused 1 "REPLACE INTO child (n, p) VALUES (1, 9)" "ON DUPLICATE KEY UPDATE"
    expect "  and the advice works" run 1 "INSERT INTO child (n, p) VALUES (1, 2) ON DUPLICATE KEY UPDATE p = 2"
fi
printf '1\t9\n' >"$LS_WORK/rows.txt"
run 1 "LOAD DATA LOCAL INFILE '$LS_WORK/rows.txt' REPLACE INTO TABLE child (n, p)" 2>/dev/null
expect "  nor does LOAD DATA" on_both "SELECT COUNT(*) FROM child WHERE p = 9" 0
expect "  and all versions are equal" is_equal child
