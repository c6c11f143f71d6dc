# shellcheck shell=bash
# Appliers that lack space start no vote. Their nodes are stalled, name the cause, and go on when it is gone, also after a restart.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/apply_again.sh"
test_begin
must cluster_start_with_tmpdirs
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE b (id INT PRIMARY KEY, b LONGBLOB); CREATE TABLE k (id INT PRIMARY KEY)"
must tables_equal "1 2 3" t.b t.k
small() { sql 1 "$(printf 'INSERT INTO t.k VALUES (%s);' "$@")"; }

run_short "INSERT INTO t.b VALUES (1, $LARGE)" 2 3
must small 1 2 3
expect "status names the cause" eventually names_cause 2
expect_same "the node fails health checks" ON "$(wait_until 20 is_stalled 2 && status 2 lockstep_apply_stalled)"
must enlarge 3
expect "a node goes on when it has space" tables_equal "1 3" t.b t.k

log_mark 2
expect "a stalled node shuts down" node_stop 2
expect "  in order" log_adds 2 "Shutdown complete"
must enlarge 2
has_patches || must unlink_caches 1 2 3 # such a node needs an SST now
must node_start 2
! has_patches || expect "  and needs no SST" came_back_by_ist 2
expect "  and has all rows" tables_equal "1 2 3" t.b t.k

run_short "INSERT INTO t.b VALUES (2, $LARGE)" 2
must small 4 5 6
log_mark 2
must node_kill 2
must enlarge 2
must node_start 2
expect "nor after a crash" came_back_by_ist 2
expect "  which skips no commit" tables_equal "1 2 3" t.b t.k
expect_same "no commit is discarded" "2 6" "$(sql 2 "SELECT COUNT(*) FROM t.b; SELECT COUNT(*) FROM t.k" | xargs)"
expect "there was no vote" eval '! log_says 1 "initiates vote"'
