# Writes that the server does not replicate for a table that is versioned by transaction ids are refused.
# shellcheck source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t"
echo 8 >"$LS_WORK/tmp/rows"
rows() { run "$1" "SET wsrep_sync_wait = 1; SELECT GROUP_CONCAT(x ORDER BY x) FROM $2"; }
versioned() {
    run 1 "CREATE OR REPLACE TABLE v (x INT $2, a $1 AS ROW START INVISIBLE, b $1 AS ROW END INVISIBLE, PERIOD FOR SYSTEM_TIME (a, b))
        WITH SYSTEM VERSIONING; INSERT INTO v VALUES (1), (2); CREATE OR REPLACE TABLE s (x INT PRIMARY KEY) SELECT 1 AS x"
}
unlogged=("INSERT INTO v SELECT 5" "INSERT IGNORE INTO v SELECT 6" "REPLACE INTO v SELECT 7" "LOAD DATA INFILE '$LS_WORK/tmp/rows' INTO TABLE v"
    "DELETE v FROM v JOIN s USING (x)")

for key in "PRIMARY KEY" ""; do
    if ! has_patches; then
        expect "without patches each write is refused" grep -q "^ERROR 1180 .*by timestamps" <<<"$(versioned "BIGINT UNSIGNED" "$key" 2>&1)"
        continue
    fi
    must versioned "BIGINT UNSIGNED" "$key"
    for statement in "${unlogged[@]}"; do
        expect "$statement" is_refused 1 "$statement" "versioned by transaction ids"
    done
    printf '%s;\n' BEGIN "INSERT INTO v VALUES (3)" "${unlogged[@]}" "DELETE FROM v WHERE x = 2" "REPLACE INTO s SELECT x FROM v" COMMIT |
        client 1 --force t 2>/dev/null
    expect_same "the transaction goes on with the advised statements" "1,3 1,3" "$(rows 1 v) $(rows 2 v)"
    expect_same "and can read the table into another" 1,3 "$(rows 2 s)"
done

must versioned "TIMESTAMP(6)" "PRIMARY KEY"
for statement in "${unlogged[@]}"; do must run 1 "$statement"; done
expect_same "with timestamps they are replicated" 2,5,6,7,8 "$(rows 2 v)"
