# lockstepctl repair copies values of every type exactly, for every kind of key, and runs no trigger and no cascade. It
# does not choose without a majority.
# shellcheck shell=bash source=test/cluster/lib/scrub.sh
. "$(dirname "$0")/lib/scrub.sh"
sums() { for table in "${@:2}"; do table_sum "$1" "$table"; done; }
is_sound() { [ "$(sql 3 "CHECK TABLE $1 EXTENDED" | cut -f 4 | sort -u)" = OK ]; }

NODE_CNF="default-time-zone=-03:30"
other_engines keep
test_begin
must with_plugin
must cluster_start 3
must client 1 --default-character-set=utf8mb4 <<SQL
SET sql_mode='ALLOW_INVALID_DATES,NO_AUTO_VALUE_ON_ZERO', time_zone='+00:00';
CREATE DATABASE k CHARACTER SET utf8mb4; USE k;
CREATE TABLE vals (id INT AUTO_INCREMENT PRIMARY KEY, i1 TINYINT, i2 SMALLINT UNSIGNED, i3 MEDIUMINT, i4 INT(7) ZEROFILL,
    i8 BIGINT, u8 BIGINT UNSIGNED, f FLOAT, f2 FLOAT(7,2), d DOUBLE, m1 DECIMAL(65,30), m2 DECIMAL(9,0), m3 DECIMAL(5,5),
    m4 DECIMAL(18,9) ZEROFILL, b1 BIT(1), b9 BIT(9), b64 BIT(64), y YEAR, dd DATE, t0 TIME, t1 TIME(1), t4 TIME(4), t6 TIME(6),
    dt0 DATETIME, dt3 DATETIME(3), dt6 DATETIME(6), ts0 TIMESTAMP NULL, ts5 TIMESTAMP(5) NULL ON UPDATE NOW(5),
    e ENUM('a,b', 'it''s', ''), e2 ENUM($(seq -f "'%g'" -s , 300)), s SET('a', 'b'), s2 SET($(seq -f "'s%g'" -s , 64)),
    c CHAR(3), c2 CHAR(255), c3 CHAR(4) CHARSET utf16, bn BINARY(4), v VARCHAR(9) CHARSET latin1, v2 VARCHAR(300), vb VARBINARY(9),
    tt TINYTEXT, bl BLOB, mt MEDIUMTEXT CHARSET ucs2, lb LONGBLOB, j JSON, g GEOMETRY, ip4 INET4, ip6 INET6, u UUID,
    zv VARCHAR(255) COMPRESSED CHARSET latin1, zt TEXT COMPRESSED, hidden INT INVISIBLE,
    gs BIGINT AS (i1 * 2) STORED, gv BIGINT AS (i2 + 1) VIRTUAL, KEY (gv), lu TEXT UNIQUE);
INSERT INTO vals (id) VALUES (0);
INSERT INTO vals VALUES (1, -128, 65535, -8388608, 8, -9223372036854775808, 18446744073709551615, 1.0000001, -12345.67,
    -1.7976931348623157e308, -12345678901234567890123456789012345.123456789012345678901234567891, -1, -0.00001, 1.5, 1, 257,
    ~0, 2155, '9999-12-31', '-838:59:59', '-00:00:00.1', '-01:02:03.0004', '838:59:59.999999', '1000-01-01', '2024-02-31 1:2:3.456',
    '9999-12-31 23:59:59.999999', '2038-01-19 03:14:07', '2024-02-29 12:00:00.00001', 'it''s', '300', 'a,b', 's1,s64',
    '😀', REPEAT('é', 255), 'ü ', X'0100', 'é ', REPEAT('😀', 300), X'00ff27', 'a\nb\\\\', X'00', 'ü', REPEAT('x', 3000000), '{"a": 1}',
    POINT(1, 2), '10.0.0.0', '::1', '123e4567-e89b-12d3-a456-426655440000', REPEAT('z', 255), REPEAT('z', 9000),
    DEFAULT, DEFAULT, 'one');
INSERT INTO vals VALUES (2, 0, 0, 0, 0, 0, 0, 1e-38, 0, 5e-324, 0, 999999999, 0.99999, 0, 0, 0, 0, 0, '0000-00-00', 0, '1:2:3.4', 0,
    '-00:00:01.000001', 0, 0, '2020-00-00', 0, '1970-01-01 00:00:01', 'none', '1', '', '', '', '', '', '', '', '', '', '', '', '', '',
    '1', NULL, '0.0.0.0', '::', '00000000-0000-4000-8000-000000000001', '', '', DEFAULT, DEFAULT, 'two');
UPDATE vals SET hidden = id;
CREATE TABLE bare LIKE vals; ALTER TABLE bare MODIFY id INT, DROP PRIMARY KEY, DROP zv, DROP zt, DROP lu, DROP KEY gv;
SET @all = (SELECT GROUP_CONCAT(COLUMN_NAME) FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = 'k' AND TABLE_NAME = 'bare'
    AND IS_GENERATED = 'NEVER');
EXECUTE IMMEDIATE CONCAT('INSERT INTO bare (', @all, ') SELECT ', @all, ' FROM vals');

CREATE TABLE composite (a ENUM('z', 'm'), b VARCHAR(9) CHARSET latin1, c DATETIME(3), f FLOAT, v INT, PRIMARY KEY (a, b, c, f))
    SELECT 1 + seq % 2 AS a, CONCAT('é''', seq % 3) AS b, '2020-01-01' + INTERVAL seq DAY AS c, seq / 7 AS f, seq AS v FROM seq_1_to_30;
CREATE TABLE cased (id VARCHAR(9) PRIMARY KEY) SELECT 'a' AS id;
CREATE TABLE mixed (a INT, b INT, v INT, PRIMARY KEY (a, b DESC)) SELECT seq DIV 10 AS a, seq AS b, 0 AS v FROM seq_1_to_30;
CREATE TABLE keyless (v INT) SELECT seq DIV 3 AS v FROM seq_3_to_32;
CREATE TABLE \`o'd\`\`d.ü %s\` (\`k\`\`ey\` INT PRIMARY KEY, \`v'\` INT) SELECT 1 AS \`k\`\`ey\`, 0 AS \`v'\`;
CREATE TABLE swapped (id INT PRIMARY KEY, u INT UNIQUE, v INT) SELECT seq AS id, seq AS u, 0 AS v FROM seq_1_to_200;
CREATE TABLE parted (id INT PRIMARY KEY, v TEXT, CHECK (id < 1000)) PARTITION BY HASH (id) PARTITIONS 3 SELECT seq AS id, 'x' AS v FROM seq_1_to_30;
CREATE TABLE words (id INT PRIMARY KEY, v TEXT, FULLTEXT (v)) SELECT 1 AS id, 'right words' AS v;
CREATE TABLE versioned (id INT PRIMARY KEY, v INT) WITH SYSTEM VERSIONING;
CREATE TABLE periods (id INT PRIMARY KEY, a TIMESTAMP(6) AS ROW START, z TIMESTAMP(6) AS ROW END, v INT,
    PERIOD FOR SYSTEM_TIME (a, z)) WITH SYSTEM VERSIONING;
INSERT INTO versioned SELECT seq, 0 FROM seq_1_to_5; UPDATE versioned SET v = 1; DELETE FROM versioned WHERE id = 5;
REPLACE INTO versioned VALUES (4, 7); INSERT INTO versioned VALUES (4, 0) ON DUPLICATE KEY UPDATE v = 8;
INSERT INTO periods (id, v) SELECT seq, 0 FROM seq_1_to_5; UPDATE periods SET v = 1;
CREATE TABLE parent (id INT PRIMARY KEY, v INT) SELECT seq AS id, 0 AS v FROM seq_1_to_3;
CREATE TABLE child (id INT PRIMARY KEY, p INT REFERENCES parent (id) ON DELETE CASCADE) WITH SYSTEM VERSIONING;
INSERT INTO child VALUES (1, 1), (2, 2), (3, 3); DELETE FROM parent WHERE id = 3;
CREATE TABLE audit (id SERIAL, what TEXT);
CREATE TRIGGER bi BEFORE INSERT ON parent FOR EACH ROW SET NEW.v = 99;
CREATE TRIGGER ad AFTER DELETE ON parent FOR EACH ROW INSERT INTO audit (what) VALUES ('deleted');
CREATE TABLE split (id INT PRIMARY KEY, v INT) SELECT seq AS id, 0 AS v FROM seq_1_to_3;
CREATE TABLE random (id INT PRIMARY KEY) SELECT 0 AS id;
CREATE TABLE aria (id INT PRIMARY KEY) ENGINE=Aria;
CREATE TABLE shape (id INT PRIMARY KEY);
SQL
tables=(k.vals k.bare k.composite k.cased k.mixed k.keyless k.swapped k.parted k.words k.versioned k.periods k.parent k.audit)
expect "equal nodes need no repair" repairs 0 k
expect "... and no file is left" test ! -e "$LS_WORK/saved.sql"
before=$(sums 1 "${tables[@]}")

must alone 3 "$(
    cat <<'SQL'
USE k; SET time_zone='+00:00';
DELETE FROM vals WHERE id < 2; UPDATE vals SET i1 = 5, i2 = 6 WHERE id = 2; INSERT INTO vals (id, tt) VALUES (7, 'it''s é');
UPDATE bare SET i1 = 5;
UPDATE composite SET v = 0 WHERE v % 4 = 0;
UPDATE cased SET id = 'A';
UPDATE mixed SET v = 1 WHERE b = 15;
DELETE FROM keyless WHERE v = 3 LIMIT 2; INSERT INTO keyless VALUES (4), (NULL);
UPDATE `o'd``d.ü %s` SET `v'` = NULL;
UPDATE swapped SET v = 1; UPDATE swapped SET u = NULL; UPDATE swapped SET u = 201 - id;
DELETE FROM parted WHERE id % 2;
UPDATE words SET v = 'wrong words';
UPDATE versioned SET v = 2 WHERE id = 1; DELETE HISTORY FROM periods;
UPDATE parent SET v = 1 WHERE id = 1; DELETE FROM child WHERE id = 2;
SQL
)"
must alone 2 "UPDATE k.composite SET v = 0 WHERE v = 1"
damaged=$(table_sum 3 k.vals)
expect "a dry run" ctl_exits 0 1 repair k.vals --dry-run
expect "... names each change" ctl_said '^    node3: insert 2 rows \(keys 0, 1\), update 1 row \(key 2\), delete 1 row \(key 7\)$'
must touch "$LS_WORK/taken"
expect "a file that exists is not overwritten" ctl_exits 3 1 repair k.vals --yes --save "$LS_WORK/taken"
expect_same "neither has changed a row" "$damaged" "$(table_sum 3 k.vals)"
old_row=$(sql 3 "SELECT * FROM k.vals WHERE id IN (2, 7)" | md5sum)

expect "damage of every kind is repaired" repairs 0 k --json
expect "... on two nodes in one table" \
    ctl_json '[len(t["nodes"]) for t in j["plan"] if t["name"] == "composite"] == [2] and j["result"] == "equal"'
for i in 1 2 3; do expect_same "node$i has the rows from before" "$before" "$(sums "$i" "${tables[@]}")"; done
expect_same "no cascade has run" "1 2" "$(sql 3 "SELECT GROUP_CONCAT(id ORDER BY id SEPARATOR ' ') FROM k.child")"
expect "the indexes are sound" is_sound "k.vals, k.swapped, k.parted, k.versioned"
expect_same "so is the full-text index" 1 "$(sql 3 "SELECT id FROM k.words WHERE MATCH (v) AGAINST ('right')")"
must sql 1 "CREATE DATABASE old CHARACTER SET utf8mb4; CREATE TABLE old.vals LIKE k.vals"
must client 1 < <(sed -n '/^SET/p; s/^INSERT INTO .k.\..vals./INSERT INTO old.vals/p' "$LS_WORK/saved.sql")
expect_same "the saved rows are the old ones" "$old_row" "$(sql 1 "SELECT * FROM old.vals" | md5sum)"
must sql 1 "UPDATE k.vals SET i2 = 1, lu = id; DELETE FROM k.bare; UPDATE k.versioned SET v = 9; DELETE FROM k.periods"
expect "later writes apply to the repaired rows" ctl_exits 0 1 verify k

# No majority.
for i in 2 3; do must alone "$i" "UPDATE k.split SET v = $i WHERE id = 1"; done
must alone 3 "UPDATE k.split SET v = 3 WHERE id = 2"
expect "a table with a row of three values stays" repairs 4 k.split
expect "... and is named" ctl_said 'no majority for 1 row \(key 1\)\. .* --from$'
expect_same "so does the row beside it" "3,3,0" "$(sql 3 "SELECT GROUP_CONCAT(v ORDER BY id) FROM k.split")"
expect "status shows the difference" is_known split
expect "an unknown node is refused" repairs 2 k.split --from node9
expect "--from decides" repairs 0 k.split --from node2
expect_same "... for that node's value" 2 "$(sql 1 "SELECT v FROM k.split WHERE id = 1")"
for i in 1 2 3; do must alone "$i" "UPDATE k.random SET id = $i"; done
expect "a row with another key on each node is not voted away" repairs 4 k.random
expect "--from repairs it" repairs 0 k.random --from node3
must alone 1 "INSERT INTO k.aria VALUES (1)"
expect "nor is a row of a table that is not replicated" repairs 4 k.aria
expect "--from copies it" repairs 0 k.aria --from node1

must sql 1 "USE k; CREATE TABLE spelt (id CHAR(2) PRIMARY KEY, v INT) SELECT 'ab' AS id, 0 AS v"
must tables_equal "1 2 3" k.spelt
must alone 2 "UPDATE k.spelt SET v = 1"
must alone 3 "UPDATE k.spelt SET id = 'AB'"
expect "a copy with its key in another case is not deleted without a majority" repairs 4 k.spelt
expect "that difference is known" is_known spelt
must sql 1 "DROP TABLE k.spelt"
expect "a table that is gone has nothing to repair" repairs 3 k.spelt
expect "... and differs no more" status_has "d == []"

must sql 1 "USE k; CREATE TABLE zoned (id INT PRIMARY KEY, n INT, ts TIMESTAMP DEFAULT '2020-01-01', d DATE AS (DATE(ts)) VIRTUAL, KEY (d));
    CREATE TABLE zoned_bare LIKE zoned; ALTER TABLE zoned_bare DROP PRIMARY KEY;
    INSERT INTO zoned (id, n, ts) SELECT seq, 0, '2024-01-01 23:00' FROM seq_1_to_3;
    INSERT INTO zoned_bare (id, n, ts) SELECT id, n, ts FROM zoned"
must tables_equal "1 3" k.zoned_bare
must alone 3 "UPDATE k.zoned SET n = 1 WHERE id = 1; DELETE FROM k.zoned WHERE id = 2; UPDATE k.zoned_bare SET n = 1"
expect "a table with an index that depends on the time zone is repaired" repairs 0 k.zoned
expect_same "... and that index has its rows" 3 "$(sql 3 "SELECT COUNT(*) FROM k.zoned FORCE INDEX (d) WHERE d = '2024-01-01'")"
expect "without a key it is refused" repairs 4 k.zoned_bare
expect "... and the rebuild is named" ctl_said '^Rebuild node3: .* wsrep_sst_donor=node1\.'
expect "both are sound" is_sound "k.zoned, k.zoned_bare"
must sql 1 "DROP TABLE k.zoned_bare"

must alone 2 "CREATE USER stray@localhost$IDENTIFIED"
expect "an account that one node has is not put to the vote" repairs 4
expect "it is removed with --from" repairs 0 --from node1
expect "... also from its memory" refused 1141 2 "SHOW GRANTS FOR stray@localhost"
expect "the cluster is healthy" eventually status_has "j['healthy']"

must alone 2 "UPDATE k.split SET v = 5 WHERE id = 3; ALTER TABLE k.shape ADD v INT"
expect "a definition is not repaired" repairs 4 k.shape
expect "... but the rebuild is named" ctl_said 'Rebuild node2: '
must node_stop 3
expect "two nodes of three that disagree are no majority" repairs 4 k.split
must node_stop 2
must node_wipe 2
must node_start 3
must node_start 2
expect "after that rebuild the nodes are equal" repairs 0
expect "... and healthy" eventually status_has "j['healthy']"
