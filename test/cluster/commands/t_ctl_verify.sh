# shellcheck shell=bash
# lockstepctl verify names exactly the rows and definitions that were changed on one node, for every kind of key and
# value, and raises no alarm while all nodes write.
# shellcheck source=test/cluster/lib/verify.sh
. "$(dirname "$0")/lib/verify.sh"
other_engines keep
test_begin
must cluster_start 3

must client 1 --default-character-set=utf8mb4 <<'SQL'
SET sql_mode='';
CREATE DATABASE k CHARACTER SET utf8mb4; USE k;
CREATE TABLE vals (id INT PRIMARY KEY, f FLOAT, d DOUBLE, a VARCHAR(9), b VARCHAR(9), big LONGBLOB, ts TIMESTAMP(6) NULL,
    g POINT, hidden INT INVISIBLE, dice DOUBLE AS (RAND()) VIRTUAL);
INSERT INTO vals (id, f, d, a, b, big, ts, g, hidden)
    SELECT seq, 1.0000001, 0.1, 'a,', 'b', REPEAT('x', 70000), '2020-01-01', POINT(1, 2), 0 FROM seq_1_to_30;
UPDATE vals SET a = NULL WHERE id IN (9, 10);
CREATE TABLE composite (a INT, b VARCHAR(9) CHARACTER SET latin1, c DATETIME(3), v INT, PRIMARY KEY (a, b, c));
INSERT INTO composite SELECT seq DIV 10, CONCAT(ELT(1 + seq % 3, 'é''', 'Z\\', 'a'), seq % 2), '2020-01-01' + INTERVAL seq DAY, 0
    FROM seq_1_to_30;
CREATE TABLE bytes (id VARBINARY(4) PRIMARY KEY, v INT) SELECT CONCAT(X'00', CHAR(seq * 8), X'27') AS id, 0 AS v FROM seq_1_to_30;
CREATE TABLE floats (id FLOAT PRIMARY KEY, v INT) SELECT 1 + seq * 1.2e-7 AS id, seq AS v FROM seq_1_to_30;
CREATE TABLE enums (e ENUM('z', 'a,b', 'm'), id BIT(8), v INT, PRIMARY KEY (e, id))
    SELECT seq % 4 AS e, seq AS id, 0 AS v FROM seq_1_to_30;
CREATE TABLE mixed (a INT, b INT, v INT, PRIMARY KEY (a, b DESC)) SELECT seq DIV 10 AS a, seq AS b, 0 AS v FROM seq_1_to_30;
CREATE TABLE prefix (id TEXT, v INT, PRIMARY KEY (id(5))) SELECT seq AS id, 0 AS v FROM seq_1_to_30;
CREATE TABLE uniq (id UUID NOT NULL UNIQUE, v INT);
INSERT INTO uniq SELECT CONCAT(LPAD(seq, 8, 0), '-0000-1000-8000-', LPAD(99 - seq, 12, 0)), seq FROM seq_1_to_30;
CREATE TABLE others (y YEAR, s SET('a', 'b'), t TIME(2), d DECIMAL(30, 10), PRIMARY KEY (y, s, t, d))
    SELECT IF(seq % 2, 0, 1999) AS y, seq % 4 AS s, SEC_TO_TIME(seq * 100.5 - 2000) AS t, seq / 7 AS d FROM seq_1_to_30;
CREATE TABLE collated (id CHAR(9) COLLATE utf8mb4_unicode_ci PRIMARY KEY)
    SELECT CONCAT(ELT(1 + seq % 5, 'ß', 'ss', '\t', '😀', 'Ä'), seq) AS id FROM seq_1_to_30;
CREATE TABLE keyless (v INT) SELECT seq DIV 2 AS v FROM seq_2_to_31;
CREATE TABLE `o'd``d.ü %s` (`k``ey` VARCHAR(9) CHARACTER SET utf16 PRIMARY KEY, `v'` INT)
    SELECT CONCAT('ü', seq) AS `k``ey`, 0 AS `v'` FROM seq_1_to_30;
CREATE TABLE versioned (id INT PRIMARY KEY, v INT) WITH SYSTEM VERSIONING;
INSERT INTO versioned SELECT seq, 0 FROM seq_1_to_30;
CREATE TABLE aria (id INT PRIMARY KEY) ENGINE=Aria;
CREATE TABLE shape (id INT AUTO_INCREMENT PRIMARY KEY, v INT);
CREATE VIEW a_view AS SELECT 1 AS one;
CREATE TRIGGER a_trigger BEFORE INSERT ON shape FOR EACH ROW SET NEW.v = 1;
CREATE PROCEDURE a_routine(x INT) DO x;
CREATE EVENT an_event ON SCHEDULE EVERY 1 YEAR DO DO 1;
CREATE SEQUENCE a_sequence INCREMENT BY 0;
SQL
must alone 2 "ALTER TABLE k.shape AUTO_INCREMENT=500; SET GLOBAL time_zone='+05:00'"

expect "equal nodes are equal" ctl_exits 0 1 verify --json --chunk-rows 7
expect "every row was in one chunk, and no commit was paused" \
    ctl_json 'j["result"] == "equal" and j["rows"] == 390 and j["tables"] == 15 + 5 and j["pauses"] == 0 and len(j["nodes"]) == 3'

# The pause has a generous limit, for a machine that is busy with other tests.
must busy_tables
must busy_start 1 2 3
pauses=0
for round in 1 2 3 4 5; do
    expect "no alarm under load, round $round" ctl_exits 0 $((round % 3 + 1)) verify busy --json --chunk-rows 50 --max-pause 30s
    grep -q '"pauses": *0' "$LS_WORK/ctl.out" || pauses=$((pauses + 1))
done
say "  $pauses of them paused commits"

must alone 3 "UPDATE busy.hot SET n = 7 WHERE id = 2"
expect "a changed row beside the hot one is found under load" ctl_exits 1 1 verify busy --chunk-rows 50 --max-pause 30s
expect "with key and column" ctl_said '^table busy.hot: the row with key 2 differs in n at seqno [0-9]+$'
expect "and the node that is alone" ctl_said '^    node3: 1 row'
expect "and nothing else" ctl_said ': 1 difference\.'
expect "writes go on" writes_go_on 1
for i in 1 2 3; do load_stop "busy$i"; done
expect_silent "nothing is left behind" sql 1 "SHOW DATABASES LIKE 'lockstep%'"

must alone 2 "$(
    cat <<'SQL'
USE k;
UPDATE vals SET f = 1.0000002 WHERE id = 1;
UPDATE vals SET d = 0.10000000000000002 WHERE id = 2;
UPDATE vals SET a = 'a', b = ',b' WHERE id = 3;
UPDATE vals SET b = 'B' WHERE id = 4;
UPDATE vals SET b = 'b ' WHERE id = 7;
UPDATE vals SET big = CONCAT(REPEAT('x', 69999), 'y') WHERE id = 8;
UPDATE vals SET a = 'NULL' WHERE id = 9;
UPDATE vals SET a = '' WHERE id = 10;
UPDATE vals SET g = POINT(2, 1), hidden = 1, ts = ts + INTERVAL 1 MICROSECOND WHERE id = 11;
INSERT INTO vals (id) VALUES (31);
UPDATE composite SET v = 1 WHERE c = '2020-01-13';
DELETE FROM bytes WHERE id = X'000827';
UPDATE floats SET v = 0 WHERE v = 30;
UPDATE enums SET v = 1 WHERE id IN (4, 13);
UPDATE mixed SET v = 1 WHERE b = 15;
UPDATE prefix SET v = 1 WHERE id = '5';
UPDATE uniq SET v = 0 WHERE v = 20;
UPDATE keyless SET v = 99 WHERE v = 3;
UPDATE `o'd``d.ü %s` SET `v'` = NULL WHERE `k``ey` = 'ü7';
INSERT INTO aria VALUES (1);
ALTER TABLE shape MODIFY v BIGINT;
ALTER VIEW a_view AS SELECT 2 AS one;
DROP TRIGGER a_trigger;
CREATE OR REPLACE PROCEDURE a_routine(x BIGINT) DO x;
ALTER EVENT an_event DO DO 2;
CREATE TABLE extra (id INT PRIMARY KEY);
CREATE DATABASE only2;
CREATE TABLE only2.t (id INT PRIMARY KEY);
SQL
)"
expect "differences of every kind" ctl_exits 1 3 verify k only2 --json --chunk-rows 7
expect_same "are named exactly" "$(
    cat <<'LIST'
a_routine routine
a_trigger trigger
a_view view
an_event event
aria None..None
bytes 0x000827
composite (1, 'é\'0', '2020-01-13 00:00:00.000') v
enums ('', 4) v
enums ('z', 13) v
extra table
floats 1 v
keyless None..None
mixed 0..1
o'd`d.ü %s 'ü7' v'
only2 database
prefix None..None
shape table
uniq '00000020-0000-1000-8000-000000000079' v
vals 1 f
vals 10 a
vals 11 ts g hidden
vals 2 d
vals 3 a b
vals 31
vals 4 b
vals 7 b
vals 8 big
vals 9 a
LIST
)" "$(found)"
where=$(python3 -c 'import json, sys; print(json.load(sys.stdin)["differences"][-1]["where"])' <"$LS_WORK/ctl.out")
expect_same "the condition of a difference selects its row" 31 "$(sql 2 "SELECT id FROM k.vals WHERE $where")"

expect "one table, by a name in backticks" ctl_exits 1 1 verify "k.\`o'd\`\`d.ü %s\`"
expect "is compared alone" ctl_said '^Compared 1 table with 30 rows on 3 nodes'
expect "a definition" ctl_exits 1 1 verify k.shape
expect "is shown where it differs" ctl_said '^    node2: .v. bigint'
expect "an unknown table is no success" ctl_exits 3 1 verify k.versioned "k.caf$(printf '\351')"
expect "and is named" ctl_said 'table k.caf.x[eE]9: not compared'
expect "an invalid name" ctl_exits 2 1 verify k.a.b
