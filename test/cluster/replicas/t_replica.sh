# shellcheck shell=bash
# A replica serves current reads and takes no write, and the voters wait for it nowhere while it is locked or stopped.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/roles.sh
. "$(dirname "$0")/lib/roles.sh"
test_begin
NODE_OPTIONS="ack.level=applied;fc.time_limit=PT0S;gcs.fc_limit=4;"
must replicas_start 2 3
must lead_from 2 1 # or leadership would follow the writer later
must keys_table 1 t.k t.other
must sql 1 "INSERT INTO t.other VALUES ('a'); CREATE SEQUENCE t.s NOCACHE ENGINE=InnoDB"
rows() { sql "$1" "SET wsrep_sync_wait=1; SELECT COUNT(*) FROM $2"; }

expect "it knows its role" role_is 3 replica
expect_same "it is a member without weight" "3 2" "$(status 1 wsrep_cluster_size) $(status 1 wsrep_cluster_weight)"
expect_same "wsrep_sync_wait reads the last commit" 1 "$(rows 3 t.other)"
before=$(status 1 wsrep_last_committed)
for statement in "INSERT INTO t.other VALUES ('b')" "BEGIN; DELETE FROM t.other; COMMIT" "SELECT NEXTVAL(t.s)" \
    "SET $(fragments_of 1); BEGIN; INSERT INTO t.other VALUES ('c')$(has_patches || echo '; COMMIT')" "CREATE TABLE t.new (i INT PRIMARY KEY)" \
    "CREATE TABLE t.new (k VARCHAR(40) PRIMARY KEY) SELECT k FROM t.other" "TRUNCATE t.other" "CREATE USER someone" "DROP DATABASE t"; do
    expect "root cannot run $statement" takes_no 3 "$statement"
done
expect_same "nothing was ordered" "$before" "$(status 1 wsrep_last_committed)"
expect_same "and nothing has changed there" "a k other s" "$(sql 3 "SELECT k FROM t.other; SHOW TABLES FROM t" | xargs)"
expect "a temporary table is no write" sql 3 "CREATE TEMPORARY TABLE t.x ENGINE=InnoDB SELECT * FROM t.other; DELETE FROM t.x; FLUSH LOCAL STATUS"

# Its appliers stand. A voter would pause all commits for good, since fc.time_limit is off.
sql 3 "LOCK TABLES t.k READ; SELECT SLEEP(300)" >/dev/null 2>&1 &
sleeper() { sql 3 "SELECT ID FROM information_schema.PROCESSLIST WHERE INFO = 'SELECT SLEEP(300)'" | grep .; }
must wait_until 30 sleeper >/dev/null
must sql 1 "FLUSH LOCAL STATUS"
load_start a 1 t.k
expect "commits go on while its appliers stand" load_grows a
expect "and go on" load_grows a
expect "so does DDL that waits for the Synced nodes" sql 2 "CREATE VIEW t.v AS SELECT 1"
expect "its queue has grown" test "$(status 3 wsrep_local_recv_queue)" -gt 20
expect_same "without flow control" 0 "$(status 1 wsrep_flow_control_recv)"
expect "no commit has waited for it" eval "! log_says 1 'node3 has applied nothing'"
expect "a read that must be current fails" refused 1205 3 "SET GLOBAL wsrep_provider_options='repl.causal_read_timeout=PT1S';
    SET wsrep_sync_wait=1; SELECT * FROM t.other"
must sql 3 "SET GLOBAL wsrep_provider_options='repl.causal_read_timeout=PT30S'; KILL $(sleeper)"

# An open stream on a voter outlasts the replica's loss and return.
must session_open stream 2
expect_silent "a voter opens a stream" session stream "SET $(fragments_of 1); BEGIN; INSERT INTO t.other VALUES ('streamed')"
term=$(status 1 lockstep_term)
log_mark 3
kill -STOP "$(node_pid 3)"
expect "commits go on while it is stopped" load_grows a
must cluster_wait_size 2 1 2
kill -CONT "$(node_pid 3)"
must cluster_wait_size 3 1 2 3
load_stop a
must node_wait 3
expect "it returns by IST" came_back_by_ist 3
expect_silent "the stream commits" session stream "COMMIT"
expect_same "the leader has stayed" "$term" "$(status 1 lockstep_term)"
expect_silent "no client of a voter had an error" cat "$LS_WORK/load.a.errors"
expect "it has every row" nothing_lost a 3 t.k
expect "all nodes are equal" tables_equal "1 2 3" t.k t.other

# One voter of two is no quorum, whatever follows it.
kill -STOP "$(node_pid 2)"
expect "a voter and a replica are no quorum" wait_until 30 not_primary 1
expect "and the replica does not pass for current" wait_until 30 refused 1047 3 "SELECT * FROM t.other"
expect "nor can it force a primary component" refused 1210 3 "SET GLOBAL wsrep_provider_options='pc.bootstrap=yes'"
kill -CONT "$(node_pid 2)"
for i in 1 2 3; do must node_wait "$i"; done
