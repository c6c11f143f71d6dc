# shellcheck shell=bash
# A node loses power in DDL, just after a commit on that table. The server's recovery completes the drop, so the commit must not
# be left to re-apply: it would fail, and with it its rows in other tables.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
NODE_OPTIONS="cluster.managed=no" # no commit may sync InnoDB
test_begin
must gcc -shared -fPIC -o "$LS_WORK/stop_at.so" stop_at.c
NODE_PRELOAD=$LS_WORK/stop_at.so
NODE_CNF="innodb-flush-log-at-timeout=100
innodb-stats-persistent=OFF"
must cluster_start_on_disks 1 700
must sql 1 "CREATE DATABASE d; CREATE TABLE d.k (id INT PRIMARY KEY)"
data=$(node_dir 1)/data
is_stopped() { grep -q '^State:.T' "/proc/$(node_pid 1)/status"; }

prepare() {
    sql 1 "CREATE OR REPLACE TABLE d.p (id INT PRIMARY KEY) PARTITION BY LIST (id) (PARTITION a VALUES IN (1), PARTITION b VALUES IN (2))"
}
drop() { sql 1 "ALTER TABLE d.p DROP PARTITION a"; }

# At the step before the partition's file goes, the server's DDL log has the drop, and InnoDB has not begun it.
must prepare
echo 0 >"$data/stop_at"
must drop
step=$(awk '$2 == "unlink" && $3 ~ /#P#a.ibd/ { print $1 - 1; exit }' "$data/stop_at.seen")
rm "$data"/stop_at*
must test "$step" -gt 0

must prepare
must sql 1 "BEGIN; INSERT INTO d.p VALUES (1); INSERT INTO d.k VALUES (1); COMMIT"
echo "$step" >"$data/stop_at"
drop 2>/dev/null &
must wait_until 60 is_stopped
must sync "$data/ddl_recovery.log" "$data"/d/*.par
must power_cut 1
wait $!
rm -f "$data"/stop_at*
must node_start 1
expect_same "the partition is dropped" 0 "$(sql 1 "SELECT COUNT(*) FROM d.p")"
expect_same "the commit's other row is there" 1 "$(sql 1 "SELECT COUNT(*) FROM d.k")"
