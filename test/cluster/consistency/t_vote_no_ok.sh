# shellcheck shell=bash
# A client gets no OK for a commit or a statement that its node knows to be voted down.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$LS_ROOT/scripts/lib/session.sh"
test_begin
must cluster_start 3
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE r (id INT PRIMARY KEY, v INT); CREATE TABLE held (id INT AUTO_INCREMENT PRIMARY KEY)"

is_out() { [ "$(status 1 wsrep_local_state_comment)" = Inconsistent ]; }

# is_refused TEXT SQL: its turn on node 1 comes only after the other nodes have voted it down.
is_refused() {
    local writer
    must tables_equal "1 2 3" t.held
    must session_open holder 1
    must is_silent session holder "SET wsrep_on = OFF; LOCK TABLES t.held READ"
    must sql 2 "INSERT INTO t.held VALUES ()"
    must wait_until 20 applier_waits_for_lock 1
    log_mark 1
    sql_within 60 1 "USE t; SET wsrep_sync_wait = 0; $2" >"$LS_WORK/answer" 2>&1 &
    writer=$!
    must wait_until 30 log_adds 1 "the result: error"
    session_close holder
    wait "$writer"
    expect "$1 gets an error" grep -q "^ERROR 1180 .*discarded it in an inconsistency vote" "$LS_WORK/answer"
    expect "  and its node leaves" wait_until 20 is_out
    must node_stop 1
    must node_start 1
}

must sql 1 "SET wsrep_on = OFF; INSERT INTO t.r VALUES (1, 0)"
is_refused "an autocommit write" "UPDATE r SET v = 1"
must sql 1 "SET wsrep_on = OFF; INSERT INTO t.r VALUES (1, 0)"
is_refused "a COMMIT" "BEGIN; UPDATE r SET v = 1; COMMIT"
for i in 2 3; do must sql $i "SET wsrep_on = OFF; CREATE TABLE t.fresh (other INT)"; done
is_refused "DDL" "CREATE TABLE fresh (id INT PRIMARY KEY)"
