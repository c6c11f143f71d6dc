# A session holds LOCK TABLES, an earlier seqno waits for that lock, and the session then writes: each waits for the other.
# The session's connection is closed with error 1927, everything else goes on, and the nodes keep equal data.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must with_plugin
must cluster_prepare 2
NODE_CNF="$NODE_CNF
log-bin
log-slave-updates" node_configure 2
must cluster_launch
must sql 1 "CREATE DATABASE d; CREATE TABLE d.t (i INT PRIMARY KEY AUTO_INCREMENT, n INT); CREATE TABLE d.u (i INT PRIMARY KEY AUTO_INCREMENT)"

shows() { [ "$(sql "$1" "SELECT COUNT(*) FROM information_schema.processlist WHERE $2")" -gt 0 ]; }
blocked() { shows "$1" "state LIKE 'Waiting%metadata lock' OR state LIKE 'Waiting to execute in isolation'"; }
ended() { ! pid_alive "$1"; }
rows() { sql "$1" "SET wsrep_sync_wait = 15; SELECT COUNT(*) FROM d.t WHERE n = $2"; }

# hold NODE STATEMENTS: a client that locks d.t, and executes the statements after `proceed`.
hold() {
    must sql "$1" "SET wsrep_sync_wait = 15; SELECT 1 FROM d.u LIMIT 0"
    rm -f "$LS_WORK/go" "$LS_WORK/holder"
    {
        echo "${BEFORE:-DO 0}; LOCK TABLES d.t WRITE; SELECT 'locked';"
        wait_until 60 test -e "$LS_WORK/go"
        echo "$2; UNLOCK TABLES;"
    } | client "$1" --batch --unbuffered >"$LS_WORK/holder" 2>&1 &
    holder=$!
    must wait_until 20 grep -qs locked "$LS_WORK/holder"
}
proceed() { : >"$LS_WORK/go"; }

# deadlock HOLDER_NODE OTHER_NODE OTHER_STATEMENT HOLDER_STATEMENT
deadlock() {
    local other
    hold "$1" "$4"
    sql "$2" "$3" &
    other=$!
    must wait_until 20 blocked "$1"
    ${MEANWHILE:-true}
    proceed
    must wait_until 20 ended $holder
    expect "node$1: $4; against node$2: $3: the lock holder gets 1927" grep -q "^ERROR 1927" "$LS_WORK/holder"
    must wait_until 20 ended $other
    expect "  the other statement succeeds" wait $other
    must tables_equal "1 2" d.t
}

create="CREATE DATABASE IF NOT EXISTS d"
deadlock 1 2 "$create" "INSERT INTO d.t (n) VALUES (1)"
expect "the log names the deadlock" log_says 1 "Deadlock with LOCK TABLES: seqno [0-9]+ waits for the locks of connection [0-9]+"
deadlock 1 1 "$create" "INSERT INTO d.t (n) VALUES (1)"
deadlock 2 2 "$create" "ALTER TABLE d.t COMMENT 'locked'"
deadlock 1 2 "$create" "ALTER TABLE d.t ADD COLUMN a INT"
deadlock 1 2 "INSERT INTO d.t (n) VALUES (2)" "ALTER TABLE d.t ADD COLUMN b INT"
deadlock 1 2 "INSERT INTO d.t (n) VALUES (2)" "INSERT INTO d.t (n) VALUES (2)"
# The applier of a fragment is in no process list, so that deadlock is only recognised by its duration.
hold 1 "INSERT INTO d.t (n) VALUES (20)"
must sql 2 "SET wsrep_trx_fragment_size = 1; INSERT INTO d.t (n) VALUES (20)"
proceed
must wait_until 30 ended $holder
expect "against a fragment: the lock holder gets 1927" grep -q "^ERROR 1927" "$LS_WORK/holder"
must tables_equal "1 2" d.t

# ordered_first NODE STATEMENT: the holder's statement has its seqno before the deadlock exists. An earlier transaction
# waits for a third session's lock on d.u, and only then for d.t. Its id is negative, or the holder could generate the same.
ordered_first() {
    local seqno
    session_open third "$1"
    must session third "LOCK TABLES d.u READ"
    hold "$1" "$2"
    must sql $((3 - $1)) "BEGIN; INSERT INTO d.u VALUES (); INSERT INTO d.t VALUES (0 - CAST(LAST_INSERT_ID() AS SIGNED), 3); ${AND:-} COMMIT"
    seqno=$(status $((3 - $1)) wsrep_last_committed)
    must wait_until 20 blocked "$1"
    proceed
    [ -n "${HELD:-}" ] || must wait_until 20 is_past "$1" "$seqno" # held DDL waits before it is ordered
    must session third "UNLOCK TABLES"
    session_close third
    must wait_until 20 ended $holder
    expect "node$1: $2, ordered first: the lock holder gets 1927" grep -q "^ERROR 1927" "$LS_WORK/holder"
    must tables_equal "1 2" d.t
}
is_past() { [ "$(status "$1" lockstep_ordered_seqno)" -gt "$2" ]; }
must sql 1 "CREATE PROCEDURE d.p() INSERT INTO d.t (n) VALUES (4)"
for node in 1 2; do # without a binary log, and with one
    ordered_first $node "INSERT INTO d.t (n) VALUES (4)"
    BEFORE="SET autocommit = 0" ordered_first $node "INSERT INTO d.t (n) VALUES (4); COMMIT"
done
ordered_first 1 "CALL d.p()"
BEFORE="SET autocommit = 0" ordered_first 1 "INSERT INTO d.t (n) VALUES (4)" # UNLOCK TABLES commits
BEFORE="SET autocommit = 0" ordered_first 2 "INSERT INTO d.t (n) VALUES (4); ALTER TABLE d.t ENABLE KEYS"
expect_same "each of them is committed, once" "7 7" "$(rows 1 4) $(rows 2 4)"
HELD=yes ordered_first 1 "ALTER TABLE d.t ADD COLUMN c INT"
for node in 1 2; do
    expect "the DDL is withdrawn on node$node" refused 1054 $node "SET wsrep_sync_wait = 15; SELECT c FROM d.t LIMIT 0"
done
must sql 1 "INSERT INTO d.t (i, n) VALUES (1000, 8)"
AND="UPDATE d.t SET n = 9 WHERE i = 1000;" ordered_first 1 "UPDATE d.t SET n = 10 WHERE i = 1000"
expect_same "one that failed certification is rolled back" "1 0" "$(rows 1 9) $(rows 1 10)"

# The session waits for the flow control that its own lock has caused.
fill_queue() {
    for _ in $(seq 12); do client 2 -e "INSERT INTO d.t (n) VALUES (5)" & done
    must wait_until 20 triggers_flow_control
}
triggers_flow_control() { [ "$(status 1 wsrep_flow_control_active)" = true ]; }
must sql 1 "SET GLOBAL wsrep_provider_options = 'gcs.fc_limit=1;fc.time_limit=PT0S'"
MEANWHILE=fill_queue deadlock 1 2 "$create" "INSERT INTO d.t (n) VALUES (6)"
expect_same "what was not replicated is nowhere" "0 0" "$(rows 1 6) $(rows 2 6)"
must sql 1 "SET GLOBAL wsrep_provider_options = 'gcs.fc_limit=16'"

# No deadlock: the earlier seqno waits for another session's lock.
session_open other 1
must session other "LOCK TABLES d.u READ"
hold 1 "INSERT INTO d.t (n) VALUES (7)"
must sql 2 "INSERT INTO d.u VALUES ()"
must wait_until 20 blocked 1
proceed
expect "a lock holder that is not in the way just waits" wait_until 20 shows 1 "info LIKE 'INSERT INTO d.t%(7)' AND time >= 1"
must session other "UNLOCK TABLES"
expect "  and commits" wait $holder
expect_same "  on both nodes" "1 1" "$(rows 1 7) $(rows 2 7)"

# A real dump, while another client keeps creating its database.
must sql 1 "INSERT INTO d.t (n) SELECT seq FROM d.seq_1_to_300"
must mariadb-dump --no-defaults -u root --socket="$(node_dir 1)/sock" --skip-extended-insert --result-file="$LS_WORK/dump" d
client 1 d <"$LS_WORK/dump" >"$LS_WORK/holder" 2>&1 &
holder=$!
keeps_creating() { ended $holder || { timeout 5 mariadb --no-defaults -u root --socket="$(node_dir 2)/sock" -e "$create"; false; }; }
expect "a restore ends" wait_until 30 keeps_creating
expect "writes go on" sql 1 "CREATE TABLE IF NOT EXISTS d.t (i INT PRIMARY KEY); INSERT INTO d.u VALUES ()"
expect "the nodes are equal" tables_equal "1 2" d.t d.u
expect "and both in the cluster" cluster_has_size 1 2
