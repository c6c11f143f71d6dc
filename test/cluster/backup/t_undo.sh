# `lockstepctl undo` restores every column type exactly, and refuses what it cannot prove.
# shellcheck disable=SC2016 # backticks are SQL
# shellcheck source=test/cluster/backup/undo.sh
. "$(dirname "$0")/backup/undo.sh"
test_begin
must cluster_start 2

commit 1 "CREATE DATABASE t; SET sql_mode='ALLOW_INVALID_DATES';
    CREATE TABLE t.types (id INT PRIMARY KEY, ti TINYINT, tu TINYINT UNSIGNED, si SMALLINT, mi MEDIUMINT,
        mu MEDIUMINT UNSIGNED ZEROFILL, bi BIGINT, bu BIGINT UNSIGNED, d1 DECIMAL(65,30), d2 DECIMAL(9), d3 DECIMAL(4,4),
        f FLOAT, f2 FLOAT(7,2), db DOUBLE, b1 BIT(1), b2 BIT(13), b3 BIT(64), y YEAR, da DATE, t0 TIME, t1 TIME(1),
        t4 TIME(4), t6 TIME(6), dt0 DATETIME, dt3 DATETIME(3), ts0 TIMESTAMP NULL ON UPDATE CURRENT_TIMESTAMP,
        ts6 TIMESTAMP(6) NULL, c CHAR(10) CHARSET latin1, cl CHAR(200) CHARSET utf8mb4, c16 CHAR(5) CHARSET utf16,
        v VARCHAR(20) CHARSET utf8mb4, vl VARCHAR(1000) CHARSET latin1, bn BINARY(6), vb VARBINARY(9), tb TINYBLOB,
        tx TEXT CHARSET utf8mb4, lb LONGBLOB, j JSON, e ENUM('a','it''s'), s SET('x','y','z'), g GEOMETRY, i4 INET4, i6 INET6,
        u UUID, cv VARCHAR(2000) COMPRESSED, cb BLOB COMPRESSED, gv INT AS (ti + 1), gs INT AS (ti + 2) STORED,
        hidden INT INVISIBLE DEFAULT 7, UNIQUE (lb));
    INSERT INTO t.types (id) VALUES (0);
    INSERT INTO t.types VALUES
     (1, -128, 255, -32768, -8388608, 16777215, -9223372036854775808, 18446744073709551615,
      -99999999999999999999999999999999999.000000000000000000000000000001, -1, -0.0001, -3.4e38, 1.23, 2.2250738585072014e-308,
      1, 4097, 18446744073709551615, 2155, '9999-12-31', '-838:59:59', '-00:00:00.1', '-12:00:01.0001', '-00:00:00.000001',
      '1000-01-01 00:00:00', '2024-02-30 23:59:59.999', '2038-01-18 03:14:07', '2024-02-29 12:00:00.000001', 'é ', '😀', 'ab ',
      'it''s \\\\ \"x\" ', REPEAT('ü', 900), X'0100', X'000000', '', 'a\nb', REPEAT(X'00FF', 100000), '{\"a\": 1}', 'it''s', 'x,z',
      ST_GeomFromText('LINESTRING(0 0, 1.5 2)'), '10.0.0.0', '2001:db8::', '123e4567-e89b-12d3-a456-426655440000',
      REPEAT('z', 1500), 'short', DEFAULT, DEFAULT),
     (2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0.1, 0, 0.1, 0, 0, 0, 0, '0000-00-00', 0, '838:59:59.9', 0, 0, 0, 0, 0, 0, '', '', '', '', '',
      '', '', X'00', '', '', 'null', 'a', '', POINT(1, 2), '0.0.0.0', '::', 'f81d4fae-7dec-41d0-a765-00a0c91e6b00', '',
      REPEAT('q', 9000), DEFAULT, DEFAULT)"
inserted=$seqno
expect "a DELETE of every column type is undone" undoes t.types "DELETE FROM t.types"
expect "so is an UPDATE, which needs each value compared" undoes t.types "SET sql_mode='ALLOW_INVALID_DATES'; UPDATE t.types SET id = id + 10, hidden = 8"
expect "the hash index has the restored rows" refused 1062 2 "INSERT INTO t.types (id, lb) VALUES (9, '')"
expect "a second undo is refused" refuses t.types "id=12 was changed or deleted since" "$seqno"
everything=$(sql 1 "SELECT GROUP_CONCAT(COLUMN_NAME, ' = NULL') FROM information_schema.COLUMNS
    WHERE TABLE_NAME = 'types' AND COLUMN_NAME NOT IN ('id', 'gv', 'gs')")
expect "each type comes back when only the changed columns are written" undoes t.types "UPDATE t.types SET $everything"
expect "log show prints the rows" ctl_exits 0 2 log show "$inserted" --json
expect "with names and exact values" python3 -c '
import json, sys
row = [json.loads(line) for line in open(sys.argv[1])][1]["after"]
wanted = {"bi": -2**63, "bu": str(2**64 - 1), "d3": "-0.0001", "t4": "-12:00:01.0001", "dt3": "2024-02-30 23:59:59.999",
          "cl": "\U0001F600", "c": {"hex": "E9"}, "cv": "z" * 1500, "y": "2155", "b2": "4097", "tx": "a\nb", "hidden": 7,
          "e": "it\x27s", "bn": {"hex": "010000000000"}, "c16": "ab", "i4": "10.0.0.0", "i6": "2001:db8::",
          "u": "123e4567-e89b-12d3-a456-426655440000"}
assert {k: row[k] for k in wanted} == wanted, {k: row[k] for k in wanted}' "$LS_WORK/ctl.out"

for i in 1 2; do must sql "$i" "SET GLOBAL time_zone = '+05:00'"; done
commit 1 "CREATE TABLE t.stored (id INT PRIMARY KEY, ts TIMESTAMP, n INT AS (id * 2) STORED, UNIQUE (n));
    INSERT INTO t.stored (id, ts) VALUES (1, '2024-01-01 01:00'), (2, '2024-01-01 23:00')"
expect "stored generated columns come back after a DELETE" undoes t.stored "DELETE FROM t.stored"
expect "and after an UPDATE" undoes t.stored "UPDATE t.stored SET id = id + 5, ts = ts + INTERVAL 1 DAY"
zoned_tables=0
for columns in "ts TIMESTAMP, g DATE AS (DATE(ts)) STORED" "ts TIMESTAMP, v DATETIME AS (ts), g INT AS (HOUR(v)) STORED" \
    "ts DATETIME, g BIGINT AS (UNIX_TIMESTAMP(ts)) STORED" "ts DATETIME, g TIMESTAMP AS (ts) STORED"; do
    zoned=t.zoned$((++zoned_tables))
    commit 1 "CREATE TABLE $zoned (id INT PRIMARY KEY, $columns); SET time_zone = '+09:00';
        INSERT INTO $zoned (id, ts) VALUES (1, '2024-01-01 01:00')"
    commit 1 "DELETE FROM $zoned"
    expect "a value from an unknown time zone is refused: $columns" refuses "$zoned" "time zone of the client" "$seqno"
done

commit 1 "CREATE TABLE t.k (a VARCHAR(9) CHARSET latin1, b DATETIME(2), c BINARY(3), n INT, PRIMARY KEY (a, b, c), UNIQUE (n));
    USE t; INSERT INTO k SELECT CONCAT('é', seq), '2020-01-01', 'x', seq FROM seq_1_to_5000"
expect "a transaction that changes rows repeatedly is undone" undoes t.k "BEGIN; UPDATE t.k SET n = n + 1 ORDER BY n DESC;
    DELETE FROM t.k WHERE n < 300; INSERT INTO t.k VALUES ('É1', '2020-01-01', 'x', 0), ('É1', '2020-01-01', 'x', 0)
    ON DUPLICATE KEY UPDATE n = n - 1; REPLACE t.k VALUES ('new', 0, '', 4000); COMMIT"
expect "so is a streamed one with savepoints" undoes t.k "SET $(fragments_of 2000); BEGIN; DELETE FROM t.k WHERE n < 900;
    SAVEPOINT a; UPDATE t.k SET n = -n; ROLLBACK TO a; UPDATE t.k SET n = -n WHERE n > 4900; COMMIT"
must sql 1 "SET GLOBAL log_bin_compress=ON, log_bin_compress_min_len=10"
expect "and a compressed one" undoes t.k "UPDATE t.k SET n = -n"

commit 1 "UPDATE t.k SET n = -n"
mistake=$seqno
commit 2 "UPDATE t.k SET a = 'É7' WHERE n = -7"
expect "a row that differs only in case is named" refuses t.k "a=X'E937'.* was changed or deleted since" "$mistake"
expect "also by a dry run" refuses t.k "was changed or deleted since" "$mistake" --dry-run
expect "a range needs tables" ctl_exits 2 1 undo "$mistake-$seqno" --yes
expect "nothing happens without a confirmation" ctl_exits 4 1 undo "$mistake-$seqno" --table t.k
expect "or in a dry run" ctl_exits 0 1 undo "$mistake-$seqno" --table t.k --dry-run
expect_same "neither has committed" "$seqno" "$(status 1 wsrep_last_committed)"
expect "the range is undone" ctl_exits 0 1 undo "$mistake-$seqno" --table t.k --yes
expect_same "as one transaction" "$((seqno + 1)) 5000" "$(status 1 wsrep_last_committed) $(sql 1 "SELECT SUM(n > 0) FROM t.k")"

commit 1 "DELETE FROM t.k WHERE n <= 200"
mistake=$seqno
commit 1 "INSERT INTO t.k VALUES ('other', 0, '', 1)"
expect "a unique value that was taken since is refused" refuses t.k "Duplicate entry '1'" "$mistake"
commit 1 "SET binlog_row_image=MINIMAL; DELETE FROM t.k WHERE n = 1"
expect "so is a minimal row image" refuses t.k "binlog_row_image was not FULL" "$seqno"
commit 1 "ALTER TABLE t.k MODIFY n INT UNSIGNED"
expect "and an altered table" refuses t.k "altered since, at seqno $seqno" "$mistake"
commit 1 "TRUNCATE t.k"
expect "TRUNCATE points to restore" refuses t.k "lockstepctl restore DIR --before $seqno --table t.k" "$seqno"

commit 1 'USE t; CREATE TABLE `p-1` (id INT PRIMARY KEY, n INT); INSERT INTO `p-1` VALUES (1, 1), (2, 2);
    CREATE TABLE child (id INT PRIMARY KEY, p INT, CONSTRAINT fk FOREIGN KEY (p) REFERENCES `p-1` (id) ON DELETE CASCADE ON UPDATE CASCADE);
    INSERT INTO child VALUES (1, 1), (2, 2)'
expect "an UPDATE that cannot cascade is undone" undoes 't.`p-1`' 'UPDATE t.`p-1` SET n = 0'
commit 1 'DELETE FROM t.`p-1` WHERE id = 1'
mistake=$seqno
expect "a cascade is refused" refuses 't.`p-1`' "cascades from t.p-1 to t.child" "$mistake"
commit 1 "ALTER TABLE t.child DROP FOREIGN KEY fk"
expect "also when its key is gone" refuses 't.`p-1`' "dropped a foreign key" "$mistake"
for loss in "CREATE TABLE copy LIKE kid; RENAME TABLE kid TO aside, copy TO kid; DROP TABLE aside" "CREATE OR REPLACE TABLE kid (id INT PRIMARY KEY)"; do
    commit 1 "USE t; DROP TABLE IF EXISTS kid; CREATE OR REPLACE TABLE mom (id INT PRIMARY KEY); INSERT INTO mom VALUES (1);
        CREATE TABLE kid (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES mom (id) ON DELETE CASCADE); INSERT INTO kid VALUES (1); DELETE FROM mom"
    mistake=$seqno
    commit 1 "USE t; $loss"
    expect "or its child, by $loss" refuses t.mom "dropped a foreign key of t.kid" "$mistake"
done

commit 1 "CREATE TABLE t.audit (id INT AUTO_INCREMENT PRIMARY KEY, what TEXT);
    CREATE TRIGGER t.d AFTER DELETE ON t.child FOR EACH ROW INSERT INTO t.audit (what) VALUES ('delete');
    CREATE TRIGGER t.i AFTER INSERT ON t.child FOR EACH ROW INSERT INTO t.audit (what) VALUES ('insert'); DELETE FROM t.child"
expect "a part of a transaction with triggers is refused" refuses t.child "has triggers" "$seqno" --table t.child
expect "the whole is undone" ctl_exits 0 1 undo "$seqno" --yes
expect_same "with the trigger's rows, and no new ones" "1 0" "$(sql 1 "SELECT COUNT(*) FROM t.child") $(sql 1 "SELECT COUNT(*) FROM t.audit")"
commit 1 "CREATE TABLE t.wide (id INT PRIMARY KEY, n INT); INSERT INTO t.wide VALUES (1, 1)"
must ctl_exits 0 1 alter t.wide "ADD m INT, ADD INDEX (n)" --method fenced
expect "a change by lockstepctl alter counts as DDL" refuses t.wide "altered since.*ALTER TABLE.*ADD INDEX" "$seqno"
expect "which an export crosses" ctl_exits 0 1 log export "$LS_WORK/binlog" --seqno "$seqno-"
expect "later transactions are undone" undoes t.wide "DELETE FROM t.wide"
expect "both nodes have the same rows" tables_equal "1 2" t.types t.k t.child t.audit
