# A statement gets through on a node that is always seconds behind a writer.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ahead.sh
. "$(dirname "$0")/lib/ahead.sh"
ahead_begin
must cluster_start 2
AHEAD_ROWS=400
must ahead_table
must sql 1 "CREATE TABLE t.other (i INT PRIMARY KEY, n INT); INSERT INTO t.other VALUES (1, 1)"
must tables_equal "1 2" t.other

# Node 1 needs over a second for each of these, and has three before it.
keep_behind() {
    local sent=1 applied
    while [ ! -e "$LS_WORK/stop" ]; do
        applied=$(sql 1 "SET wsrep_sync_wait = 0; SELECT MIN(n) FROM t.m")
        yes "UPDATE t.m SET n = n + 1;" | head -n $((applied + 3 - sent)) | client 2 && touch "$LS_WORK/behind"
        sent=$((applied + 3))
        sleep 0.1
    done
}
slow 1
log_mark 1
keep_behind &
writer=$!
must wait_until 60 test -e "$LS_WORK/behind"
expect "it ends while the writer goes on" sql_within 120 1 "SET wsrep_sync_wait = 0; ALTER TABLE t.other ADD INDEX (n)"
expect "  although it was late at first" log_adds 1 "Skipping the DDL statement"
touch "$LS_WORK/stop"
fast
wait "$writer"
expect "  on both nodes" defined_alike t.other 1 2
expect "the rows are equal" rows_alike "1 2"
