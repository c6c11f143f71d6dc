# shellcheck shell=bash
# lockstepctl verify where the server makes it hard: grants and trial tables that differ by design, keys whose index and
# conditions sort differently, and definitions that information_schema and SHOW CREATE TABLE show only in part.
# shellcheck source=test/cluster/lib/verify.sh
. "$(dirname "$0")/lib/verify.sh"
test_begin
must cluster_start 2

COLLATIONS="utf8mb4_general_nopad_ci utf8mb4_nopad_bin utf8mb4_unicode_nopad_ci latin1_swedish_nopad_ci utf8mb4_general_ci"
must client 1 --default-character-set=utf8mb4 <<'SQL'
CREATE DATABASE k CHARACTER SET utf8mb4; USE k;
CREATE TABLE t (id INT PRIMARY KEY, s VARCHAR(9)) COMMENT 'no SEQUENCE=1';
CREATE FUNCTION a_function() RETURNS VARCHAR(9) DETERMINISTIC RETURN '😀';
CREATE PROCEDURE a_procedure() COMMENT 'one' DO 1;
CREATE OR REPLACE TRIGGER a_trigger BEFORE INSERT ON t FOR EACH ROW SET NEW.s = '😀';
CREATE EVENT an_event ON SCHEDULE EVERY 1 YEAR DO DO '😀';
CREATE EVENT ending ON SCHEDULE EVERY 1 YEAR ENDS NOW() + INTERVAL 2 YEAR DO DO 1;
CREATE TABLE listed (id INT PRIMARY KEY, e ENUM('', 'a'));
INSERT INTO listed VALUES (1, 1);
CREATE VIEW a_view AS SELECT '😀' AS s;
CREATE SEQUENCE limited INCREMENT BY 0;
CREATE SEQUENCE cycling INCREMENT BY 0;
CREATE SEQUENCE used INCREMENT BY 0 NOCACHE;
DO NEXTVAL(used);
CREATE USER someone;
GRANT INSERT ON t TO someone;
GRANT SELECT (s) ON t TO someone;
GRANT EXECUTE ON FUNCTION a_function TO someone;
SQL
must tables_equal "1 2" k.t
expect "grants are no difference" ctl_exits 0 1 verify mysql
must alone 2 "GRANT UPDATE ON k.t TO someone"
expect "unless they differ" ctl_exits 1 1 verify mysql
expect "in a privilege" ctl_said '^table mysql.tables_priv: rows differ'

must alone 2 "CREATE TABLE k._lockstep_t_0123abcd_try17 LIKE k.t; CREATE TABLE k._lockstep_t_0123abcd_456789_old LIKE k.t"
expect "the trial table of alter is no difference, nor is a sequence's next value" ctl_exits 0 1 verify k

must alone 2 "USE k;
    SET sql_mode=DEFAULT;
    CREATE OR REPLACE FUNCTION a_function() RETURNS VARCHAR(9) DETERMINISTIC RETURN '😁';
    ALTER PROCEDURE a_procedure COMMENT 'two';
    CREATE OR REPLACE TRIGGER a_trigger BEFORE INSERT ON t FOR EACH ROW SET NEW.s = '😁';
    ALTER EVENT an_event DO DO '😁';
    ALTER EVENT ending ON SCHEDULE EVERY 1 YEAR ENDS NOW() + INTERVAL 3 YEAR;
    ALTER VIEW a_view AS SELECT '😁' AS s;
    ALTER SEQUENCE limited MAXVALUE 99999;
    ALTER SEQUENCE cycling CYCLE"
expect "definitions that differ in an emoji, a comment or a limit" ctl_exits 1 1 verify k --json
expect_same "are all named" \
    "a_function routine,a_procedure routine,a_trigger trigger,a_view view,an_event event,cycling table,ending event,limited table" \
    "$(found | paste -sd,)"

must alone 2 "UPDATE k.listed SET e = 0"
expect "an invalid ENUM value differs from an empty member" ctl_exits 1 1 verify k.listed

# Each row in turn differs, alone and as a part of a composite key.
KEYS=("''" "'a'" "CONCAT('a', CHAR(9))" "CONCAT('b', CHAR(0))" "CONCAT('a', CHAR(0), 'c')" "'ab'")
must sql 1 "CREATE DATABASE pad"
tables=()
for collation in $COLLATIONS; do
    for type in CHAR VARCHAR; do
        for key in "k" "n, k" "k, n"; do
            table=pad.t${#tables[@]}
            tables+=("$table")
            rows=$(for i in "${!KEYS[@]}"; do printf ", (%s, 1, %d, 0)" "${KEYS[$i]}" "$i"; done)
            echo "CREATE TABLE $table (k $type(4) COLLATE $collation, n INT, place INT, v INT, PRIMARY KEY ($key));
                INSERT INTO $table VALUES ${rows#,};"
        done
    done
done >"$LS_WORK/pad.sql"
must client 1 <"$LS_WORK/pad.sql"
for rows in 1 2; do
    expect "chunks of $rows" ctl_exits 0 1 verify pad --json --chunk-rows $rows
    expect "cover every row once" ctl_json "j['rows'] == ${#tables[@]} * ${#KEYS[@]}"
done
for i in "${!KEYS[@]}"; do
    must alone 2 "$(printf "UPDATE %s SET v = (place = $i);" "${tables[@]}")"
    expect "a change of the row ${KEYS[$i]}" ctl_exits 1 1 verify pad --json --chunk-rows 2
    expect "is named by its key in every table" ctl_json \
        "len(j['differences']) == ${#tables[@]} and all(d['key'] and d['columns'] == ['v'] for d in j['differences'])"
done
