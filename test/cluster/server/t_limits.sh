# The entries of docs/limits.md and docs/reference/server-faults.md, and the diverging statements of docs/reference/ddl.md, that no
# other test shows. If a case fails because the server has been fixed, remove its entry.
# shellcheck shell=bash source=test/cluster/lib/streams.sh
. "$(dirname "$0")/lib/streams.sh"
THREADS=1 # so that one lock holds back all that a node applies
NODE_CNF="thread-cache-size=0"
without_switch
test_begin
must cluster_start 3
must sql 1 "CREATE DATABASE t; CREATE TABLE t.gate (id SERIAL); CREATE TABLE t.k (id SERIAL, n INT);
    CREATE TABLE t.hot (id INT PRIMARY KEY, n INT) SELECT 1 AS id, 0 AS n"
must session_open gate 1

run() { client "$1" --delimiter=// t -e "$2"; }
current() { sql "$1" "SET wsrep_sync_wait = 15; $2"; }
is_above() { [ "$(status 1 "$1")" -gt "$2" ]; }
# close_gate: node1 applies and commits nothing until open_gate.
close_gate() {
    tables_equal "1 2" t.gate && answers gate "LOCK TABLES t.gate READ" && sql 2 "INSERT INTO t.gate VALUES ()" &&
        sent=$(status 1 wsrep_replicated)
}
has_sent() { wait_until 20 is_above wsrep_replicated "$sent"; }
open_gate() { answers gate "UNLOCK TABLES"; }

expect "XA is refused" refused 1235 1 "XA START 'x'"

expect_same "two nodes grant one GET_LOCK()" "1 1" "$(session gate "SELECT GET_LOCK('a', 0)") $(sql 2 "SELECT GET_LOCK('a', 0)")"
expect_same "  but one node does not" 0 "$(sql 1 "SELECT GET_LOCK('a', 0)")"
expect "another node writes to a table under LOCK TABLES" close_gate
must open_gate

must sql 3 "SET GLOBAL wsrep_max_ws_size = 4096"
expect "a write-set above the limit fails" refused 1105 3 "INSERT INTO t.k (n) SELECT seq FROM t.seq_1_to_2000"
[ "${PATCHES:-}" = no ] || expect "  unless it is streamed" sql 3 "SET wsrep_trx_fragment_unit = 'rows', wsrep_trx_fragment_size = 20;
    INSERT INTO t.k (n) SELECT seq FROM t.seq_1_to_2000"

must run 1 "CREATE PROCEDURE thrice() FOR i IN 1..3 DO INSERT INTO k (n) VALUES (-1); END FOR"
must session_open caller 1
caller=$(session caller "SET wsrep_sync_wait = 0; SELECT CONNECTION_ID()")
must close_gate
session_send caller "CALL t.thrice()"
must has_sent
must sql 1 "KILL $caller"
must open_gate
expect "a procedure outlives a KILL that meets its commit" wait_until 20 counts 3 2 "t.k WHERE n = -1"

must run 1 "CREATE TABLE spun (id INT PRIMARY KEY, n INT) SELECT 1 AS id, 0 AS n//
    CREATE TRIGGER spin AFTER UPDATE ON spun FOR EACH ROW
        IF @spins THEN DO GET_LOCK('spins', 0); LOOP SET @turned = 1; END LOOP; END IF"
must session_open spinner 1
is_spinning() { [ "$(sql "$1" "SELECT IS_FREE_LOCK('spins')")" = 0 ]; }
# Only an abort between two instructions of the trigger has this effect, so it takes some tries.
abort_sticks() {
    must answers spinner "DO RELEASE_LOCK('spins'); SET @spins = 1, wsrep_retry_autocommit = 0"
    session_send spinner "UPDATE t.spun SET n = n + 1; SET @a = 1; SET @a = 2"
    must wait_until 20 is_spinning 1
    must current 2 "UPDATE t.spun SET n = n + 1"
    [ "$(session_answer spinner | grep -c '^ERROR 1213 ')" = 3 ]
}
expect "after an abort inside a trigger, SET fails" wait_until 60 abort_sticks
expect_same "  until a SELECT" 1 "$(session spinner "SELECT 1; SET @a = 1")"

# About every eighth such abort leaves the table in the server's cache.
ddl_ends() {
    sql 3 "SET @spins = 1, wsrep_retry_autocommit = 0; UPDATE t.spun SET n = n + 1" 2>/dev/null &
    must wait_until 20 is_spinning 3
    must sql_within 30 3 "ALTER TABLE t.spun FORCE"
    wait $!
    must wait_until 20 eval "! is_spinning 3"
}
must tables_equal "1 2 3" t.spun
if [ "${PATCHES:-}" != no ]; then
    for _ in {1..40}; do ddl_ends; done
    expect "DDL that causes such an abort ends" tables_equal "1 2 3" t.spun
fi

must sql 1 "CREATE USER player; CREATE ROLE part; GRANT part TO player"
must close_gate
must sql 2 "REVOKE part FROM player"
sql 1 "SET DEFAULT ROLE part FOR player" 2>"$LS_WORK/answer" &
setter=$!
is_waiting() { [ "$(sql 1 "SELECT COUNT(*) FROM information_schema.processlist WHERE info LIKE 'SET DEFAULT%' AND time > 0")" = 1 ]; }
must wait_until 20 is_waiting
must open_gate
wait "$setter"
expect "a default role that is being revoked is refused" grep -q "^ERROR 1180 " "$LS_WORK/answer"
expect "  and no node has it" counts 0 "1 2 3" "mysql.user WHERE user = 'player' AND default_role != ''"
