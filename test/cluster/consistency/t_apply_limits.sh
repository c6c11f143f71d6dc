# shellcheck shell=bash
# The limits of time and size of a node's server do not end its appliers: no commit is discarded, and no node leaves.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
NODE_CNF="log-bin=bin
log-slave-updates
wsrep-slave-threads=1"
test_begin
must cluster_start 3
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE p (id INT PRIMARY KEY);
    CREATE TABLE c (id INT PRIMARY KEY, p INT, FOREIGN KEY (p) REFERENCES p (id) ON DELETE CASCADE);
    CREATE TABLE b (id INT PRIMARY KEY, b LONGBLOB);
    CREATE TABLE g (id INT PRIMARY KEY, n INT AS (LENGTH(REPEAT('x', id))) STORED);
    INSERT INTO p VALUES (1), (2), (3); INSERT INTO c SELECT seq, 1 + seq % 2 FROM seq_1_to_40000"
must tables_equal "1 2 3" t.c

unlimited() { sql "$1" "SET max_statement_time = 0; SET wsrep_sync_wait = 1, lock_wait_timeout = 60; $2"; }
all_see() {
    local i
    for i in 1 2 3; do
        [ "$(unlimited $i "$2")" = "$1" ] || return 1
    done
}
# An applier takes the global values when it starts. So each first one is replaced.
for i in 2 3; do
    must sql $i "SET GLOBAL lock_wait_timeout = 1, max_binlog_cache_size = 65536, max_allowed_packet = 65536, max_session_mem_used = 2000000;
        /*M!110500 SET GLOBAL max_tmp_session_space_usage = 65536 */; SET GLOBAL max_statement_time = 0.02; SET GLOBAL wsrep_slave_threads = 2"
done
for i in 2 3; do
    old=$(unlimited $i "SELECT MIN(ID) FROM information_schema.PROCESSLIST WHERE STATE LIKE 'wsrep applie%'")
    old_is_gone() {
        unlimited "$i" "SET GLOBAL wsrep_slave_threads = 2; SET GLOBAL wsrep_slave_threads = 1" && sql 1 "REPLACE INTO t.b VALUES (0, UUID())" &&
            [ -z "$(unlimited "$i" "SELECT ID FROM information_schema.PROCESSLIST WHERE ID = $old")" ]
    }
    must wait_until 30 old_is_gone
done

must sql 1 "SET $(fragments_of 1); BEGIN; DELETE FROM t.p WHERE id = 3; DELETE FROM t.p WHERE id = 2; COMMIT"
expect "max_statement_time ends no fragment" all_see 20000 "SELECT COUNT(*) FROM t.c"
must sql 1 "DELETE FROM t.p"
expect "  and no other write-set" all_see 0 "SELECT COUNT(*) FROM t.c"

if has_patches; then # without them it does, as docs/reference/patches.md says
    must sql 1 "INSERT INTO t.g (id) VALUES (100000)"
    expect "max_allowed_packet changes no generated column" all_see 100000 "SELECT n FROM t.g"
fi

sleeps() { unlimited "$1" "SHOW PROCESSLIST" | grep "DO SLEEP" >/dev/null; }
lockers=()
for i in 2 3; do
    unlimited $i "LOCK TABLES t.p READ; DO SLEEP(3)" &
    lockers+=($!)
    must wait_until 20 sleeps $i
done
must sql 1 "INSERT INTO t.p VALUES (4)"
wait "${lockers[@]}"
expect "lock_wait_timeout ends no wait" all_see 4 "SELECT id FROM t.p"
expect "none of these has needed a second attempt" eval '! log_says 2 "It is applied again"'

must sql 1 "INSERT INTO t.b VALUES (1, REPEAT('x', 4000000))"
expect "a row above the limits of memory and of the binary log's cache" all_see 1 "SELECT MAX(id) FROM t.b"
expect "there was no vote" eval '! log_says 1 "initiates vote"'
for i in 2 3; do
    must unlimited $i "SET GLOBAL max_statement_time = 0, max_session_mem_used = DEFAULT, max_allowed_packet = DEFAULT"
done
