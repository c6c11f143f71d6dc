# Without log_bin, a transaction with a savepoint is neither prepared nor entered in tc.log. Power cuts lose none that was acknowledged,
# and bring back no row that it has rolled back, also beside conflicts.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
[ "${PATCHES:-}" != no ] || test_skip "a node without patches has log_bin, and so no tc.log"
. "$(dirname "$0")/lib/binlog.sh"
profile_without binlog "it takes the place of tc.log"
test_begin
must cluster_start_on_disks 3 700
must keys_table 1 t.k t.own t.undone
must sql 1 "CREATE TABLE t.hot (i INT PRIMARY KEY, n INT); INSERT INTO t.hot VALUES (1, 0)"
export LOAD_BEFORE="BEGIN;SAVEPOINT a;INSERT INTO t.undone VALUES (UUID());ROLLBACK TO a;SAVEPOINT b" LOAD_AFTER="RELEASE SAVEPOINT b;COMMIT"

# conflicts NODE: until that server is gone.
conflicts() {
    local server
    server=$(node_pid "$1")
    while pid_alive "$server"; do
        yes "BEGIN; SAVEPOINT a; UPDATE t.hot SET n = n + 1; COMMIT;" | head -n 50 | client "$1" --force --skip-reconnect >/dev/null 2>&1
    done &
}
has_saved() { [ "$(status "$1" Handler_savepoint)" -gt 200 ]; }

log_mark 1 2 3
for flush in 1 0 3; do
    for i in 1 2 3; do must sql "$i" "SET GLOBAL innodb_flush_log_at_trx_commit = $flush"; done
    for i in 1 2; do conflicts "$i"; done
    must writers_start "flush$flush" 2 1 2
    for i in 1 2; do
        must wait_until 60 has_saved "$i"
        expect_same "flush $flush: node$i has not used tc.log" 0 "$(tc_log_entries "$i")"
    done
    must sql 1 "SET wsrep_on = OFF; BEGIN; SAVEPOINT a; INSERT INTO t.own VALUES ('$flush'); COMMIT"
    must power_cut 1 2 3
    writers_stop
    for i in 1 2 3; do node_launch "$i"; done
    for i in 1 2 3; do must node_wait "$i" 120; done
    expect "flush $flush: nothing acknowledged is lost" writers_lost_nothing 1
    expect "flush $flush: all nodes have the same rows" tables_equal "1 2 3" t.k t.hot t.undone
    expect_same "flush $flush: and none that was rolled back" 0 "$(sql 1 "SELECT COUNT(*) FROM t.undone")"
    [ "$flush" = 0 ] ||
        expect_same "flush $flush: node1 has its unreplicated row" 1 "$(sql 1 "SELECT COUNT(*) FROM t.own WHERE k = '$flush'")"
done
expect "no node has needed an SST" came_back_by_ist 1 2 3
