# With server.patches=no, a global max_statement_time ends no applier and no replay, and the process list can be read after a large
# write-set has failed on all nodes.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
(umask 077 && echo "1;$(openssl rand -hex 32)" >"$LS_WORK/log.keys") && server_owns "$LS_WORK/log.keys"
node_options "server.patches=no;log.key_file=$LS_WORK/log.keys"
NODE_CNF="max-statement-time=1"
must cluster_start 3
unlimited() { sql "$1" "SET max_statement_time = 0; SET wsrep_sync_wait = 1; $2"; }
must unlimited 1 "CREATE DATABASE t; USE t; CREATE TABLE gate (id SERIAL); CREATE TABLE big (id INT PRIMARY KEY, b LONGBLOB);
    CREATE TABLE booking (id INT PRIMARY KEY, room INT, s DATE, e DATE, PERIOD FOR p (s, e), UNIQUE (room, p WITHOUT OVERLAPS))"
all_see() {
    local i
    for i in 1 2 3; do [ "$(unlimited $i "$2")" = "$1" ] || return 1; done
}
# close_gate NODE...: their appliers wait at the next write to t.gate.
close_gate() {
    local i
    for i; do
        unlimited "$i" "DO (SELECT 1 FROM t.gate LIMIT 1)" && session_open "gate$i" "$i" && is_silent session "gate$i" "LOCK TABLES t.gate READ" || return 1
    done
}
open_gate() { local i && for i; do session_close "gate$i"; done; }

must close_gate 2 3
must unlimited 1 "INSERT INTO t.gate VALUES (); CREATE TABLE t.later (id INT PRIMARY KEY)"
sleep 2.5 # outlasts the limit
open_gate 2 3
expect "a table lock that outlasts the limit costs no node" all_see 1 "SELECT COUNT(*) FROM t.gate, (SELECT COUNT(*) FROM t.later) l"

has_sent() { [ "$(status 2 wsrep_replicated)" -gt "$1" ]; }
must close_gate 2
must unlimited 1 "USE t; BEGIN; INSERT INTO gate VALUES (); INSERT INTO booking VALUES (1, 1, '2030-01-01', '2030-01-10'); COMMIT"
sent=$(status 2 wsrep_replicated)
sql 2 "SET max_statement_time = 0; USE t; BEGIN; INSERT INTO big VALUES (1, REPEAT('x', 6000000));
    INSERT INTO booking VALUES (2, 1, '2030-01-03', '2030-01-05'); COMMIT" >"$LS_WORK/answer" 2>&1 &
loser=$!
must wait_until 30 has_sent "$sent"
open_gate 2
wait $loser
expect "the later of two overlapping periods fails" grep -q "^ERROR 1213 " "$LS_WORK/answer"
expect "  on all nodes" all_see 1 "SELECT SUM(id) FROM t.booking"
for i in 1 2 3; do
    expect_same "node$i's process list shows nothing of it" 0 \
        "$(unlimited $i "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE USER = 'system user' AND INFO_BINARY IS NOT NULL")"
done
