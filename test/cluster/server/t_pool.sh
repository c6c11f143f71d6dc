# thread_handling=pool-of-threads, with one thread to run at a time: who waits for the others (a commit, a statement that
# changes the schema, a read with wsrep_sync_wait) lets the next one run meanwhile.
. "$(dirname "$0")/lib.sh"
NODE_OPTIONS="evs.suspect_timeout=PT60S;"
NODE_CNF="thread-handling=pool-of-threads
thread-pool-size=1
thread-pool-oversubscribe=1
thread-pool-stall-limit=600000"
test_begin
must cluster_start 3
must keys_table 1 t.k

seen() { timeout 10 mariadb --no-defaults --user=root --socket="$(node_dir 1)/sock" -e "SHOW PROCESSLIST" | grep -qF "$1"; }
# others_run DESCRIPTION STATEMENT: no other node is heard, so it waits; another client sees it do so.
others_run() {
    local waits
    for i in 2 3; do kill -STOP "$(node_pid $i)"; done
    sql 1 "$2" >/dev/null &
    waits=$!
    expect "while $1 waits another client is answered" wait_until 20 seen "${2##*; }"
    expect "$1 still waits then" pid_alive $waits
    for i in 2 3; do kill -CONT "$(node_pid $i)"; done
    expect "$1 comes to its end" wait $waits
    expect "with all nodes" cluster_wait_size 3 1 2 3
}
others_run "a commit" "SET wsrep_sync_wait=0; INSERT INTO t.k VALUES ('a')"
others_run "a write" "SET wsrep_sync_wait=1; INSERT INTO t.k VALUES ('b')"
others_run "a schema change" "ALTER TABLE t.k ADD COLUMN c INT"
others_run "a read" "SET wsrep_sync_wait=1; SELECT COUNT(*) FROM t.k"
expect "the same rows everywhere" tables_equal "1 2 3" t.k
