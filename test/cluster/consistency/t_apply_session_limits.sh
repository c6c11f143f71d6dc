# shellcheck shell=bash
# A statement that needs a limit which only its session has raised is applied on all nodes, or is refused.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
NODE_CNF=$(printf '%s\n' log-bin=bin log-slave-updates sql-safe-updates max-join-size=5000 max-heap-table-size=65536 \
    group-concat-max-len=4096 max-recursive-iterations=20 tmp-disk-table-size=2M)
other_engines keep
test_begin
[ "${PATCHES:-}" != no ] || test_skip "a node without patches keeps its limits"
must cluster_start 3
run() { sql_within 30 "$1" "USE t; SET sql_safe_updates = 0, max_join_size = 1 << 60, tmp_disk_table_size = 1 << 30; $2"; }
fails_with() { run 1 "$2" 2>&1 | grep -E "^ERROR $1" >/dev/null; }
all_see() {
    local i
    for i in 1 2 3; do
        values_are '=' "$1" "$(run $i "SET wsrep_sync_wait = 15; $2")" || return 1
    done
}
engine_of() { echo "SELECT engine FROM information_schema.tables WHERE table_schema = 't' AND table_name = '$1'"; }
must sql 1 "CREATE DATABASE t"
must run 1 "CREATE TABLE a (id INT PRIMARY KEY, k INT, s CHAR(250)) SELECT seq id, 0 k FROM seq_1_to_1000;
    CREATE TABLE b LIKE a; INSERT INTO b SELECT * FROM a; CREATE TABLE r (id INT PRIMARY KEY, n INT)"

as_text="SET binlog_format = STATEMENT"
must run 1 "$as_text; UPDATE a SET k = 1"
expect "sql_safe_updates stops no applier" all_see 1000 "SELECT SUM(k) FROM a"
must run 1 "$as_text; INSERT INTO r SELECT 1, COUNT(*) FROM a, b WHERE a.k > b.k"
expect "nor does max_join_size" all_see 1000000 "SELECT n FROM r WHERE id = 1"
must run 1 "$as_text; INSERT INTO r SELECT 2, COUNT(*) FROM (SELECT DISTINCT id, REPEAT(id, 6000) FROM a) d"
expect "nor tmp_disk_table_size" all_see 1000 "SELECT n FROM r WHERE id = 2"

concat="SELECT 3, LENGTH(GROUP_CONCAT(REPEAT('x', 9))) FROM a"
count="WITH RECURSIVE c AS (SELECT 1 i UNION SELECT i + 1 FROM c WHERE i < 50) SELECT 4, MAX(i) FROM c"
expect "a text that depends on the session's group_concat_max_len is refused" fails_with "1180 .*group_concat_max_len" \
    "$as_text, group_concat_max_len = 100000; INSERT INTO r $concat"
expect "  or on its max_recursive_iterations" fails_with "1180 .*max_recursive_iterations" \
    "$as_text, max_recursive_iterations = 100; INSERT INTO r $count"
must run 1 "SET binlog_format = ROW, group_concat_max_len = 100000, max_recursive_iterations = 100; INSERT INTO r $concat; INSERT INTO r $count"
expect "  and the advice works" all_see 9999,50 "SELECT GROUP_CONCAT(n ORDER BY id) FROM r WHERE id > 2"

expect "a MEMORY table above the origin's limit is an error" fails_with 1114 "ALTER TABLE b ENGINE=MEMORY"
expect "  and is on no node" all_see InnoDB "$(engine_of b)"
raised="SET max_heap_table_size = 1 << 24"
must run 1 "$raised; CREATE TABLE copied ENGINE=MEMORY SELECT * FROM a"
expect "CREATE TABLE ... SELECT fills a MEMORY table as on its origin" all_see 1000 "SELECT COUNT(*) FROM copied"
must run 1 "$raised; ALTER TABLE b ENGINE=MEMORY"
expect "so does ALTER TABLE" all_see MEMORY "$(engine_of b)"
must run 1 "CREATE TABLE small (s CHAR(250)) ENGINE=MEMORY"
must all_see 0 "SELECT COUNT(*) FROM small"
expect "a later MEMORY table has the usual limit on an applier's node" refused 1114 2 "INSERT INTO t.small SELECT 'x' FROM t.a"
expect "no write-set has needed a second attempt" eval '! any_log_says "It is applied again"'
