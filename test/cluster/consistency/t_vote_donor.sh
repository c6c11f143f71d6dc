# One server of two lacks a row, and the other one, whose client has changed it, stands still for a backup: it cannot vote.
# Who lacks the row does not take the change back alone.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/../../scripts/lib/session.sh"
test_begin
NODES=2
must cluster_start 2
must sql 1 "CREATE DATABASE t"
must sql 1 "CREATE TABLE t.r (id INT PRIMARY KEY, v INT)"
must sql 1 "INSERT INTO t.r VALUES (1, 0), (2, 0)"
must tables_equal "1 2" t.r
must sql 2 "SET SESSION wsrep_on=OFF; DELETE FROM t.r WHERE id = 1"

must session_open held 2
session held "LOCK TABLES t.r WRITE"
must sql 1 "UPDATE t.r SET v = 7 WHERE id = 1"
must session_open backup 1
session backup "FLUSH TABLES WITH READ LOCK"
desynced() { [ "$(status 1 wsrep_local_state_comment)" = Donor/Desynced ]; }
must wait_until 20 desynced
log_mark 2
session_close held
out() { [ "$(status 2 wsrep_cluster_status)" = Disconnected ]; }
expect "who cannot apply it leaves" wait_until 20 out
expect "and says why" log_adds 2 'failed on this node, but not on a majority'
session_close backup
expect "the other one goes on" wait_until 20 node_is_synced 1
expect_same "with the change" "1 7,2 0" "$(sql 1 "SELECT GROUP_CONCAT(id, ' ', v ORDER BY id) FROM t.r")"
must node_stop 2
must node_start 2
expect "and the first copies it" tables_equal "1 2" t.r
