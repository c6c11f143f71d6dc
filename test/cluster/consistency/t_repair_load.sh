# Random damage to one node's rows is repaired while all nodes write those rows, and no acknowledged write is lost. A row
# that an open transaction has changed is left to it. REPAIR_SEED=N repeats the choices.
# shellcheck shell=bash source=test/cluster/lib/scrub.sh
. "$(dirname "$0")/lib/scrub.sh"
seed=${REPAIR_SEED:-$RANDOM}
load() {
    env -C "$LS_WORK" "$LS_ROOT/test/cluster/consistency/repair_load.py" "$seed" 5 "$LS_WORK"/n[123]/sock -- "$(ctl_program)" \
        --no-defaults --user=app --socket="$(node_dir 1)/sock" repair t.m --yes --max-pause=30s --connect-timeout=60s
}

test_begin
must with_plugin
must cluster_start 3
must sql 1 "CREATE DATABASE t; CREATE TABLE t.held (id INT PRIMARY KEY, n INT, s TEXT) SELECT 1 AS id, 0 AS n, 'good' AS s"
log_mark 1 2 3
say "  seed $seed"
expect "each node has the acknowledged writes, and no damage" load

must tables_equal "1 2 3" t.held
must alone 3 "UPDATE t.held SET s = 'bad'"
must session_open open 3
must is_silent session open "SET binlog_row_image=MINIMAL; BEGIN; UPDATE t.held SET n = 1"
expect "a repair gives way to an open transaction" repairs 1 t.held
expect "... and says so" ctl_said 'A transaction has locked the rows'
expect "... and saves no row that it has not changed" test ! -e "$LS_WORK/saved.sql"
expect_silent "that transaction commits" session open COMMIT
expect "the repetition succeeds" repairs 0 t.held
expect_same "... and keeps its write" "1 good" "$(sql 3 "SELECT CONCAT(n, ' ', s) FROM t.held")"

# frozen PATTERN COUNT: a repair stops before that statement, until its pause has ended and a write to its row has committed.
frozen() {
    local n
    n=$(sql 1 "SELECT n + 1 FROM t.held")
    alone 3 "UPDATE t.held SET s = 'bad'" || return 1
    repair_stops_before "$1" "$2" t.held --max-pause=3s &&
        sql 2 "SET binlog_row_image=MINIMAL; UPDATE t.held SET n = $n" && table_sum 3 t.held >/dev/null
    repair_ends 0 || return 1
    [ "$(sql 3 "SELECT CONCAT(n, ' ', s) FROM t.held")" = "$n good" ]
}
expect "a repair that is frozen before it writes loses no later write" frozen '^START TRANSACTION$' 1
expect "nor does one that is frozen before it commits" frozen '^COMMIT$' 1
expect "no node has left" cluster_wait_size 3 1 2 3
expect "or needed an SST" came_back_by_ist 1 2 3
