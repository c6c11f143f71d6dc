# InnoDB's recovery can apply a redo record twice, and so double or lose a row on one node (docs/reference/server-faults.md).
# verify and the scrub find the difference, and a rebuild mends the node.
# shellcheck shell=bash source=test/cluster/lib/scrub.sh
. "$(dirname "$0")/lib/scrub.sh"
NODE_CNF="innodb-flush-log-at-trx-commit=3
innodb-log-file-buffering=ON
innodb-stats-persistent=OFF"
profile_without encryption "the test copies a record of the redo log by its text"
UNDO_RECORD=1 ROW_RECORD=2
test_begin
must with_plugin
must cluster_start 3
must keys_table 1 t.k
# Enough commits that every rollback segment has a page to reuse.
fill() { sql 3 "$(printf "INSERT INTO t.k VALUES ('$1%d');" {1..130})"; }

# crash_repeats RECORD KEY: node3 inserts the key, and crashes with that record twice in its redo log.
crash_repeats() {
    local lsn
    must session_open "$2" 3
    must session "$2" "START TRANSACTION WITH CONSISTENT SNAPSHOT" # keeps the purge away from the row
    must fill "$1-"
    lsn=$(status 3 innodb_lsn_current)
    must sql 3 "INSERT INTO t.k VALUES ('$2')"
    node_kill 3
    must "$LS_ROOT/test/cluster/server/repeat_redo.py" "$(node_dir 3)/data/ib_logfile0" "$lsn" "$2" "$1"
}

copies() { sql "$1" "SET SESSION wsrep_sync_wait = 1; SELECT SUM(k = '$2') FROM t.k"; }

rebuild_mends() {
    expect_same "the other nodes have it once" "1 1" "$(copies 1 "$1") $(copies 2 "$1")"
    must node_wipe 3
    must node_start 3
    expect_same "the rebuilt node has it once" 1 "$(copies 3 "$1")"
    expect "the scrub finds the nodes equal" ctl_exits 0 1 scrub --once --duty=100
}

crash_repeats "$ROW_RECORD" doubled
must node_start 3
expect_same "a repeated insert doubles the row" 2 "$(copies 3 doubled)"
expect "verify finds the difference" ctl_exits 1 1 verify t
expect "  and names the node" ctl_said '^ +node3: '
expect "so does the scrub" ctl_exits 1 1 scrub --once --duty=100
expect "  and the cluster is not healthy" is_known k
rebuild_mends doubled

# This also damages a rollback segment, and InnoDB aborts at the next commit there. So the server only reads, and does not purge.
crash_repeats "$UNDO_RECORD" vanished
must rm "$(node_dir 3)/started" # so that node_launch runs no recovery first
node_launch 3 --wsrep-on=OFF --wsrep-provider=none --event-scheduler=OFF --innodb-force-recovery=2
must wait_until 60 eval "sql 3 'DO 1' 2>/dev/null"
expect_same "a repeated undo record takes the committed row back" 0 "$(copies 3 vanished)"
rebuild_mends vanished
