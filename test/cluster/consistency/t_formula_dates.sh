# A generated column that reads a zero or invalid date is equal on all nodes in every sql_mode, or its write is refused. Other rows pass.
# shellcheck shell=bash source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
test_begin
must cluster_start 2
# Only for a table with a key USING HASH do the appliers of MariaDB 10.11 compute a stored column again.
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE dated (id INT PRIMARY KEY, k TEXT UNIQUE, d DATE, at DATETIME(3), ts TIMESTAMP NULL, unread DATE,
        a DATE AS (DATE(at)) STORED, b DATETIME AS (d) STORED, c INT AS (YEAR(d)) STORED, e CHAR(30) AS (CAST(ts AS DATE)) STORED);
    CREATE TABLE parsed (id INT PRIMARY KEY, k TEXT UNIQUE, s VARCHAR(30),
        a CHAR(30) AS (CAST(s AS DATE)) STORED, b CHAR(30) AS (s + INTERVAL 1 DAY) STORED, c DATE AS (s) STORED, e INT AS (MONTH(s)) STORED)"

id=0
# each_write MODE DATE: inserts and updates in that mode, of rows that have this date in each place.
each_write() {
    local place table column
    for place in dated.d dated.at dated.ts ${parsed:-}; do
        table=${place%.*} column=${place#*.} id=$((id + 3))
        echo "SET sql_mode = '$1'; INSERT INTO $table (id, $column) VALUES ($id, '$2'); INSERT IGNORE INTO $table (id, $column) VALUES ($id + 1, '$2');
            SET sql_mode = ''; INSERT INTO $table (id, $column) VALUES ($id + 2, '$2'); SET sql_mode = '$1'; UPDATE $table SET k = id WHERE id = $id + 2;"
    done
}
rows() { run "$1" "SET wsrep_sync_wait = 15; SELECT * FROM dated; SELECT * FROM parsed"; }
is_alike() { diff <(rows 1) <(rows 2); }
parsed=parsed.s
for mode in "" TRADITIONAL NO_ZERO_DATE NO_ZERO_IN_DATE ALLOW_INVALID_DATES STRICT_ALL_TABLES,ALLOW_INVALID_DATES; do
    must run 1 "DELETE FROM dated; DELETE FROM parsed"
    for date in 0000-00-00 2026-00-01 2026-02-31 1900-02-29; do each_write "$mode" $date; done >"$LS_WORK/writes"
    client 1 --force t <"$LS_WORK/writes" >/dev/null 2>&1
    expect "odd dates leave the nodes alike under '$mode'" is_alike
    [[ $mode != *ALLOW* ]] || parsed=
    { each_write "$mode" 2000-02-29 && each_write "$mode" 2026-12-31; } >"$LS_WORK/writes"
    expect "  and valid ones are taken" client 1 t <"$LS_WORK/writes"
    parsed=parsed.s
done

expect "a zero date that no formula reads is taken" run 1 "INSERT INTO dated (id, unread) VALUES (-1, 0); SET sql_mode = TRADITIONAL; UPDATE dated SET k = id WHERE id = -1"
must run 1 "CREATE TABLE plain (id INT PRIMARY KEY, at DATETIME, a DATE AS (DATE(at)) STORED); INSERT INTO plain (id, at) VALUES (1, NOW())"
expect "every series refuses a row that a newer one would compute otherwise" is_refused 1 \
    "SET sql_mode = NO_ZERO_DATE; INSERT IGNORE INTO plain (id, at) VALUES (2, 0)" "zero or invalid date"
if has_patches; then
    expect "so is any in the default mode" run 1 "INSERT INTO dated (id, at) VALUES (-2, 0), (-3, 0), (-4, 0)"
    expect "its update in another mode is refused" is_refused 1 "SET sql_mode = NO_ZERO_DATE; UPDATE dated SET k = id WHERE id = -2" "Give the row a valid date"
    expect "the advice works" run 1 "SET sql_mode = NO_ZERO_DATE; UPDATE dated SET at = NULL WHERE id = -2; DELETE FROM dated WHERE id = -3; SET sql_mode = ''; UPDATE dated SET k = id WHERE id = -4"
    expect "a new table is checked too" is_refused 1 \
        "SET sql_mode = NO_ZERO_DATE; CREATE TABLE copied (id INT PRIMARY KEY, k TEXT UNIQUE, at DATETIME, a DATE AS (DATE(at)) STORED) SELECT id, at FROM dated" "zero or invalid date"
fi
expect "the nodes end alike" is_alike
