# Votes on errors: whose data differ leaves, be it one that cannot apply what the others can, or one that has what the others cannot apply;
# and who was away while its write-set was voted down may not keep it.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/../../scripts/lib/session.sh"
test_begin
must cluster_start 3
must keys_table 1 t.k t.load
must sql 1 "CREATE TABLE t.r (id INT PRIMARY KEY, v INT)"
must sql 1 "INSERT INTO t.r VALUES (1, 0), (2, 0)"
must tables_equal "1 2 3" t.r
alone() { sql "$1" "SET SESSION wsrep_on=OFF; $2"; } # not replicated
out() { [ "$(status "$1" wsrep_cluster_status)" = Disconnected ]; }
# Who finds in the log that its data differ ends, and takes a copy at the next start.
come_back() {
    log_mark "$1"
    node_launch "$1"
    if ! node_wait "$1" 60; then
        expect "node$1 says why it ends" log_adds "$1" 'Vote .* is inconsistent with group'
        must node_start "$1"
    fi
}
load_start a 1 t.load

must alone 3 "DELETE FROM t.r WHERE id = 1"
must sql 2 "UPDATE t.r SET v = 1 WHERE id = 1"
expect "who lacks the row leaves" wait_until 20 out 3
expect "the others go on" load_grows a
expect "they are two" cluster_wait_size 2 1 2
must node_stop 3
must node_start 3
expect "with a copy it is back" tables_equal "1 2 3" t.r

must alone 3 "INSERT INTO t.r VALUES (3, 0)"
must sql 3 "UPDATE t.r SET v = 1 WHERE id = 3"
expect "who has a row that nobody else has leaves" wait_until 20 out 3
expect "and says why" log_says 3 'Vote 0 \(success\) on .* is inconsistent with group'
expect "the others go on" load_grows a
expect "they are two" cluster_wait_size 2 1 2
must node_stop 3
must node_start 3
expect "its row is gone" tables_equal "1 2 3" t.r

# The appliers of 1 and 2 stand still until the origin is dead.
for i in 1 2; do
    must alone $i "INSERT INTO t.r VALUES (4, 0)"
    must session_open s$i $i
    session s$i "LOCK TABLES t.r WRITE"
done
must sql 3 "SET GLOBAL innodb_flush_log_at_trx_commit=3; INSERT INTO t.r VALUES (4, 4)"
must node_kill 3
for i in 1 2; do session_close s$i; done
expect "both that it fails on stay" wait_until 20 log_says 1 'a majority has the same error'
expect "and go on" load_grows a
load_stop a
come_back 3
expect "who had committed it has the row of the others" tables_equal "1 2 3" t.r t.load
expect_same "which is this" "1 1,2 0,4 0" "$(sql 3 "SELECT GROUP_CONCAT(id, ' ', v ORDER BY id) FROM t.r")"
expect "nothing acknowledged is lost" nothing_lost a 3 t.load

# One that waits for the vote dies. Its database stands behind the write-set that it lacks.
log_mark 1
must alone 1 "DELETE FROM t.r WHERE id = 2"
must session_open s 2
session s "LOCK TABLES t.r WRITE"
must sql 3 "UPDATE t.r SET v = 5 WHERE id = 2"
expect "it waits for the vote" wait_until 8 log_adds 1 'Member 0.node1. (initiates|responds to) vote on .* error'
must node_kill 1
session_close s
come_back 1
expect "it has noticed" tables_equal "1 2 3" t.r
