# shellcheck shell=bash
# CREATE VIEW has the backup lock before it is ordered. A backup that begins meanwhile lets it finish.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
needs_patches "way to take a backup's lock"
test_begin
NODE_OPTIONS="evs.suspect_timeout=PT60S;evs.inactive_timeout=PT90S"
must cluster_start 3
# A desync is ordered, which would make the backup wait for the stopped nodes too.
must sql 3 "CREATE DATABASE t; SET GLOBAL wsrep_desync=ON"
is_ordering() { [ "$(sql 3 "SELECT state FROM information_schema.processlist WHERE info LIKE 'CREATE VIEW%'")" = "Waiting to execute in isolation" ]; }
has_ended() { ! pid_alive "$1"; }

must session_open backup 3
must session backup "BACKUP STAGE START"
kill -STOP "$(node_pid 1)" "$(node_pid 2)"
client 3 -e "CREATE VIEW t.v AS SELECT 1" &
view=$!
must wait_until 30 is_ordering
session backup "BACKUP STAGE BLOCK_DDL" &
block=$!
must wait_until 30 grep -q "Desyncing and pausing the provider" "$(node_dir 3)/error.log"
sleep 0.2
kill -CONT "$(node_pid 1)" "$(node_pid 2)"
must wait_until 30 has_ended "$view"
expect "the statement succeeds" wait "$view"
expect "and so does the backup" wait "$block"
must sql 1 "CREATE TABLE t.later (id INT PRIMARY KEY)"
expect_same "the node is then paused" "v" "$(sql 3 "SHOW TABLES FROM t")"
must session backup "BACKUP STAGE END"
for i in 1 2 3; do
    expect_same "node $i has the view and the table" "later v" "$(sql "$i" "SET wsrep_sync_wait=15; SHOW TABLES FROM t" | xargs)"
done
