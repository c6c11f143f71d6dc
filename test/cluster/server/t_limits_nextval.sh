# A prepared INSERT crashes the server if its table has a DEFAULT NEXTVAL, and a trigger or a child table (docs/reference/server-faults.md).
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
NODE_CNF=skip-core-file
without_switch
test_begin
must cluster_start 1
must sql 1 "CREATE DATABASE t; USE t; CREATE SEQUENCE ids INCREMENT BY 0; CREATE TABLE plain (id BIGINT DEFAULT NEXTVAL(ids) PRIMARY KEY);
    CREATE TABLE parent LIKE plain; CREATE TABLE child (id BIGINT PRIMARY KEY REFERENCES parent (id));
    CREATE TABLE triggered LIKE plain; CREATE TRIGGER note AFTER INSERT ON triggered FOR EACH ROW SET @noted = 1"
version=$(sql 1 "SELECT VERSION()")

# inserts TABLE VALUE: the statement links the sequence only to the instance of the table that it was prepared with.
# HANDLER occupies that instance, as another session would.
inserts() { sql 1 "USE t; FLUSH LOCAL TABLES; PREPARE put FROM 'INSERT INTO $1 VALUES ($2)'; EXECUTE put; HANDLER $1 OPEN; EXECUTE put"; }

expect "a table with neither is safe" inserts plain ""
for table in parent triggered; do
    expect "$table: NEXTVAL in the statement is safe" inserts $table "NEXTVAL(ids)"
    if inserts $table "" 2>/dev/null && [[ $version != 10.11.19-* && $LS_FAULTS = 0 ]]; then
        test_skip "MariaDB $version does not crash"
    fi
    must ends_within 60 1
    expect "$table: the default crashes the server" log_says 1 "Item_func_nextval"
    must truncate --size=0 "$(node_log 1)" "$(node_dir 1)/output" # log_forget would count this crash as a fault
    must node_start 1
    expect_same "$table: the acknowledged rows are there" 3 "$(sql 1 "SELECT COUNT(*) FROM t.$table")"
done
