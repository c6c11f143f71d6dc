# Named locks while cluster.transparent is turned on and off, on a replica and on read-only, paused and lagging nodes, with wsrep_on=OFF,
# in a replay, and beside lockstepctl and its archive.
# shellcheck shell=bash source=test/cluster/transparent/named_locks.sh
. "$(dirname "$0")/transparent/named_locks.sh"
. "$(dirname "$0")/lib/transparent.sh"
. "$(dirname "$0")/lib/roles.sh"
. "$(dirname "$0")/lib/backup.sh"
THREADS=1 # so that one lock holds back all that a node applies
without_switch
test_begin
must replicas_start 2 3
must sql 1 "CREATE DATABASE t; CREATE TABLE t.gate (id SERIAL); CREATE TABLE t.k (id INT PRIMARY KEY, n INT);
    INSERT INTO t.k VALUES (1, 0), (2, 0)"
must tables_equal "1 2 3" t.k
must backs_up 0 1
is_free() { [ "$(sql "$1" "SELECT IS_FREE_LOCK('$2')")" = 1 ]; }
is_held() { [ "$(sql "$1" "SELECT IS_FREE_LOCK('$2')")" = 0 ]; }
tries() { sql "$1" "${3:-DO 0}; SELECT GET_LOCK('$2', 0)"; }
does() { is_silent session "$1" "$2"; }

must holds one 1 twice
expect "with the switch off, two nodes grant one lock" holds two 2 twice
must does two "SELECT COUNT(*) INTO @n FROM t.seq_1_to_700 WHERE GET_LOCK(CONCAT(REPEAT('n', 180), seq), 0)"
must transparent_set yes 1 2 3
expect "turned on, a held lock becomes the cluster's" wait_until 10 is_held 3 twice
must waits three 3 twice
must does one "DO RELEASE_LOCK('twice')"
expect "  and stays so while either session holds it" is_in_state 3 "User lock" "AS three"
must does two "DO RELEASE_LOCK('twice')"
expect_same "a session on a replica gets it then" 1 "$(session_answer three)"
expect_same "  which excludes the voters' sessions" 0 "$(tries 1 twice)"
expect_same "a holder on another node has an id that names no connection here" \
    "$((2000000000 + $(session three "SELECT CONNECTION_ID()")))" "$(sql 1 "SELECT IS_USED_LOCK('twice')")"
expect_same "with wsrep_on=OFF a lock is the node's own" 1 "$(tries 1 twice "SET wsrep_on = OFF")"
must sql 2 "SET GLOBAL read_only = ON"
expect_same "a read-only node takes part" "0 1" "$(tries 2 twice) $(tries 2 other)"
must sql 2 "SET GLOBAL read_only = OFF"

must waits four 1 twice
must transparent_set no 1 2 3
expect_same "turned off, a waiter gets its node's lock" 1 "$(session_answer four)"
expect_same "  and the holder keeps its own" "0 1" "$(tries 3 twice) $(session three "SELECT RELEASE_LOCK('twice')")"
must transparent_set yes 1 2 3
expect "turned on again, the lock is the cluster's again" wait_until 10 is_held 2 twice
must node_stop 3
must node_start 3
expect_same "a node learns of many locks" 0 "$(sql 3 "SELECT SUM(IS_FREE_LOCK(CONCAT(REPEAT('n', 180), seq))) FROM t.seq_1_to_700")"

must session_open gate 2
close_gate() { tables_equal "1 2" t.gate && does gate "LOCK TABLES t.gate READ" && sql 1 "INSERT INTO t.gate VALUES ()"; }
must does one "DO GET_LOCK('n', 0)"
must close_gate
must does one "UPDATE t.k SET n = 7 WHERE id = 1; DO RELEASE_LOCK('n')"
must waits reader 2 n
expect_same "a lagging node grants other locks" 1 "$(tries 2 unrelated)"
expect "  but not one whose last holder's commit it lacks" is_in_state 2 "User lock" "AS reader"
expect "  which stays free meanwhile" is_free 1 n
must does gate "UNLOCK TABLES"
expect_same "the new holder sees that commit" "1 7" \
    "$(session_answer reader) $(session reader "SET wsrep_sync_wait = 0; SELECT n FROM t.k WHERE id = 1")"

replays=$(status 2 wsrep_local_replays) sent=$(status 2 wsrep_replicated)
has_sent() { [ "$(status 2 wsrep_replicated)" -gt "$sent" ]; }
must close_gate
must sql 1 "UPDATE t.k SET n = 8 WHERE id = 1"
session_send reader "BEGIN; SELECT n INTO @n FROM t.k WHERE id = 1 LOCK IN SHARE MODE; UPDATE t.k SET n = GET_LOCK('replayed', 0) WHERE id = 2; COMMIT"
must wait_until 20 has_sent
must does gate "UNLOCK TABLES"
expect_silent "a holder's transaction commits" session_answer reader
expect_same "  by a replay" $((replays + 1)) "$(status 2 wsrep_local_replays)"
expect "  which leaves its lock held" is_held 1 replayed
expect_same "  and counts it once" 2 "$(session reader "SELECT RELEASE_ALL_LOCKS()")"
must session_send reader "BEGIN; UPDATE t.k SET n = 9 WHERE id = 1; SELECT GET_LOCK('twice', 120) AS victim"
must wait_until 20 is_in_state 2 "User lock" "AS victim"
must sql 1 "UPDATE t.k SET n = 10 WHERE id = 1"
expect "an applier aborts a waiter that has its row" grep -q "^ERROR 1213 " <(session_answer reader)

must does reader "ROLLBACK; DO GET_LOCK('paused', 0)"
must does gate "FLUSH TABLES WITH READ LOCK"
expect "the session that has paused its node is refused a lock" grep -q "^ERROR 1223 " <(session gate "SELECT GET_LOCK('x', 0)")
must does reader "DO RELEASE_LOCK('paused')"
expect "a paused node releases locks" wait_until 10 is_free 1 paused
must waits patient 2 paused
must does gate "UNLOCK TABLES"
expect_same "  and grants them when it has resumed" 1 "$(session_answer patient)"

must does one "DO GET_LOCK('n', 0); UPDATE t.k SET n = 11 WHERE id = 1"
seqno=$(status 1 wsrep_last_committed)
expect "lockstepctl log shows a holder's transaction" ctl_exits 0 1 log show "$seqno"
expect "undo takes it back" ctl_exits 0 1 undo "$seqno" --yes
expect "alter takes its locks on each node" ctl_exits 0 1 alter --yes t.k "MODIFY n BIGINT"
expect "so does scrub" ctl_exits 0 1 scrub --once --duty=100
must does one "UPDATE t.k SET n = 12 WHERE id = 2"
must archive_all 1
expect "an archive with locks is restored" restores_to 0 4 --to latest
must node_start 4 --wsrep-new-cluster
expect_same "  with the holders' rows, and no lock" "10,12 1" \
    "$(sql 4 "SELECT GROUP_CONCAT(n ORDER BY id), IS_FREE_LOCK('n') FROM t.k" | xargs)"
