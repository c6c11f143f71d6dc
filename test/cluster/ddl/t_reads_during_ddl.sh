# DDL that stops all writes holds no read with wsrep_sync_wait, on any node, until some node has finished it.
# From then on, a read waits for that node's commits.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ahead.sh
. "$(dirname "$0")/lib/ahead.sh"
NODE_CNF=wsrep-sync-wait=1
test_begin
must gcc -shared -fPIC -o "$LS_WORK/slow_atan.so" shims/slow_atan.c -lm
# shellcheck disable=SC2034 # for scripts/lib
NODE_PRELOAD=$LS_WORK/slow_atan.so
must cluster_start 3
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE r (id INT PRIMARY KEY, v INT); INSERT INTO r VALUES (1, 0);
    CREATE TABLE m (n INT PRIMARY KEY, v DOUBLE AS (ATAN(n)) VIRTUAL) PARTITION BY HASH (n); INSERT INTO m (n) SELECT seq FROM seq_1_to_$AHEAD_ROWS"
must tables_equal "1 2 3" t.r
runs() { sql "$1" "SHOW FULL PROCESSLIST" | grep -qF "$2"; }

slow 1 2 3
sql 1 "ALTER TABLE t.m ADD KEY (v), ALGORITHM=COPY$(has_patches || echo ", LOCK=SHARED")" &
alter=$!
for i in 1 2 3; do must wait_until 60 runs $i "ALTER TABLE t.m"; done
sql 1 "UPDATE t.r SET v = 1" &
update=$!
must wait_until 60 runs 1 "UPDATE t.r"
for i in 1 2 3; do
    expect_same "node$i reads another table meanwhile" 0 "$(sql_within 20 $i "SELECT v FROM t.r")"
    expect_same "  in a transaction too" 0 "$(sql_within 20 $i "BEGIN; SELECT v FROM t.r; COMMIT")"
done
expect "while the write still waits" pid_alive $update

rm "$(node_dir 1)/slow"
expect "node1 finishes the statement" wait $alter
expect "and commits the write" wait $update
must sql 2 "SET GLOBAL wsrep_provider_options = 'repl.causal_read_timeout=PT1S'"
expect "a slower node does not answer without it" refused 1205 2 "SELECT v FROM t.r"
must session_open reader 3
session_send reader "SELECT v FROM t.r"
must wait_until 20 runs 3 "SELECT v FROM t.r"
must sql 3 "SET wsrep_sync_wait = 0; SELECT ID INTO @id FROM information_schema.PROCESSLIST WHERE INFO = 'SELECT v FROM t.r'; KILL QUERY @id"
[ "${PATCHES:-}" = no ] || expect "KILL ends such a wait" wait_until 10 eval '! runs 3 "SELECT v FROM t.r"'
fast
expect_same "and it sees the write once it has caught up" 1 "$(sql 3 "SELECT v FROM t.r")"
