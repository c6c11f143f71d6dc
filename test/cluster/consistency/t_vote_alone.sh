# Two servers and an arbitrator. One server lacks a row, and the other dies right after a client's change of it: the survivor, whose
# data are the wrong ones, does not take the change back, though nobody is left to vote with it. The other one has the cluster again.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/../../scripts/lib/session.sh"
test_begin
must with_plugin
NODES=2
must cluster_start 2
must arbitrator_launch 3
expect "the arbitrator votes" wait_until 30 arbitrator_counts 3 1
must sql 1 "CREATE DATABASE t"
must sql 1 "CREATE TABLE t.r (id INT PRIMARY KEY, v INT)"
must sql 1 "INSERT INTO t.r VALUES (1, 0), (2, 0)"
must tables_equal "1 2" t.r
must sql 1 "SET SESSION wsrep_on=OFF; DELETE FROM t.r WHERE id = 1"

must session_open s 1
session s "LOCK TABLES t.r WRITE"
must sql 2 "UPDATE t.r SET v = 7 WHERE id = 1"
must node_kill 2
session_close s
out() { [ "$(status 1 wsrep_cluster_status)" = Disconnected ]; }
expect "who cannot apply it leaves" wait_until 20 out
must node_start 2
expect_same "the change is there" "1 7,2 0" "$(sql 2 "SELECT GROUP_CONCAT(id, ' ', v ORDER BY id) FROM t.r")"
expect "and new ones" sql 2 "INSERT INTO t.r VALUES (3, 0)"
must node_stop 1
must node_start 1
expect "the other one has copied them" tables_equal "1 2" t.r
