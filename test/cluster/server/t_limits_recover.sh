# mariadbd --wsrep_recover hangs while InnoDB purges a table with an index on a virtual column (docs/reference/server-faults.md).
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 1
dir=$(node_dir 1)
must sql 1 "CREATE DATABASE t; CREATE TABLE t.v (id INT PRIMARY KEY, n INT, twice INT AS (n * 2) VIRTUAL, KEY (twice));
    INSERT INTO t.v (id, n) SELECT seq, 0 FROM t.seq_1_to_5000"
version=$(sql 1 "SELECT VERSION()")
must session_open reader 1
must session reader "START TRANSACTION WITH CONSISTENT SNAPSHOT" # leaves all old row versions to the next start
must sql 1 "SET GLOBAL innodb_flush_log_at_trx_commit = 3"
for _ in {1..30}; do must sql 1 "UPDATE t.v SET n = n + 1"; done
node_kill 1

# Whether the run is still there 5 s after it has logged the position. It takes memory meanwhile, so the wait is short.
recovery_hangs() {
    local status=0 program
    rm -f "$dir/recover.log"
    server_program
    (as_server setsid "${program[@]}" --defaults-file="$dir/my.cnf" --log-error="$dir/recover.log" --wsrep_recover \
        --innodb-purge-batch-size=1) >/dev/null 2>&1 9>&- &
    LS_PID[1]=$!
    disown $!
    must wait_until 60 grep -qs "Recovered position" "$dir/recover.log"
    ! ends_within 5 1 || status=1
    node_kill 1
    return "$status"
}
# Purge must open the table while the server exits. Small batches make that all but certain.
if ! wait_until 30 recovery_hangs; then
    [[ $version = 10.11.19-* || $version = 11.8.9-* ]] || test_skip "MariaDB $version does not hang"
    must recovery_hangs
fi
expect "after a kill -9, the recovery hangs again" wait_until 30 recovery_hangs

must rm "$dir/started" # so that node_start runs no recovery first
expect "mariadbd itself starts" node_start 1
expect_same "  with all commits" 150000 "$(sql 1 "SELECT SUM(n) FROM t.v")"
is_purged() { [ "$(status 1 innodb_history_list_length)" = 0 ]; }
expect "  and purges the table" wait_until 60 is_purged
must node_stop 1
expect "the recovery then ends" eval "! recovery_hangs"
