# shellcheck shell=bash
# A node whose table has another storage engine cannot apply its rows. It leaves as inconsistent, and its server keeps running.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
NODE_CNF="log-bin=bin
log-slave-updates"
test_begin
must cluster_start 3
must sql 1 "CREATE DATABASE t; CREATE TABLE t.r (id INT PRIMARY KEY)"
must sql 3 "SET wsrep_sync_wait = 15; SELECT * FROM t.r; SET wsrep_on = OFF, sql_log_bin = 0; ALTER TABLE t.r ENGINE = Aria"
must sql 1 "INSERT INTO t.r VALUES (1)"
has_no_appliers() { [ "$(status 3 wsrep_applier_thread_count)" = 0 ]; }
expect "its appliers end" wait_until 30 has_no_appliers
expect_same "and it tells why" Inconsistent "$(status 3 wsrep_local_state_comment)"
expect "the others go on" sql 2 "INSERT INTO t.r VALUES (2)"
expect "and it shuts down" node_stop 3
