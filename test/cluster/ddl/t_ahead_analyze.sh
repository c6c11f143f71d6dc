# ANALYZE TABLE ... PERSISTENT is not built ahead. The status says so, and the way that it names stops no writes.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ahead.sh
. "$(dirname "$0")/lib/ahead.sh"
ahead_begin
must cluster_start 2
must ahead_table
must tables_equal "1 2" t.k

analyze() {
    slow 1 2
    sql 1 "ANALYZE $1 TABLE t.m PERSISTENT FOR COLUMNS (v) INDEXES ()" >"$LS_WORK/ahead.out" 2>&1 &
    AHEAD_PID=$!
    wait_until 20 is_analyzing
}
is_analyzing() { sql 1 "SET wsrep_sync_wait = 0; SHOW PROCESSLIST" | grep -q "ANALYZE .*TABLE"; }
names_way() { status "$1" lockstep_long_ddl | grep -q "ANALYZE LOCAL TABLE"; }

must analyze ""
for i in 1 2; do expect "node$i says why it blocks writes" wait_until 15 names_way $i; done
fast
expect "  and it ends" ahead_succeeds

must analyze LOCAL
expect "with LOCAL, commits go on" commits_go_on 1 2
fast
expect "  and it ends" ahead_succeeds
