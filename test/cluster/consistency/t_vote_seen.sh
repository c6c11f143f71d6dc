# A server lacks a row, and finds out late: what came behind the change of that row waits there, and so does a client of its own.
# Once it is outvoted it applies nothing more, and its client's change, which has not seen what the others wrote, is not taken.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/../../scripts/lib/session.sh"
test_begin
NODE_OPTIONS="gcs.fc_limit=8;"
NODE_CNF="wsrep-slave-threads=1"
must cluster_start 3
must sql 1 "CREATE DATABASE t"
must sql 1 "CREATE TABLE t.r (id INT PRIMARY KEY, v INT)"
must sql 1 "CREATE TABLE t.h (id INT PRIMARY KEY, v INT)"
must sql 1 "INSERT INTO t.r VALUES (1, 0); INSERT INTO t.h VALUES (1, 0)"
must tables_equal "1 2 3" t.r t.h
must sql 3 "SET SESSION wsrep_on=OFF; DELETE FROM t.r WHERE id = 1"
must session_open s 3
session s "LOCK TABLES t.r WRITE"
must sql 1 "UPDATE t.r SET v = 9 WHERE id = 1"
client 1 -N -e "$(for i in $(seq 30); do echo "UPDATE t.h SET v = v + 1 WHERE id = 1; SELECT 'ok';"; done)" >"$LS_WORK/first" 2>&1 &
first=$!
sleep 0.1
client 3 -e "SET wsrep_sync_wait = 0; UPDATE t.h SET v = v + 1000 WHERE id = 1" >"$LS_WORK/third" 2>&1 &
third=$!
sleep 0.2
session_close s
wait $third
wait $first
out() { [ "$(status 3 wsrep_cluster_status)" = Disconnected ]; }
expect "who lacks the row leaves" wait_until 20 out
expect "the others are equal" tables_equal "1 2" t.h
expect_same "and have all that was acknowledged" "$(grep -c ok "$LS_WORK/first")" "$(($(sql 1 "SELECT v FROM t.h") % 1000))"
