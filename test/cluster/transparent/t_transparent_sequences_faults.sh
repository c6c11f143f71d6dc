# shellcheck shell=bash
# With cluster.transparent, a value that was drawn in a rolled-back transaction is not drawn again: after a failover, an SST or a crash of
# all nodes. No wait for a value outlasts KILL or the loss of quorum.
# shellcheck source=test/cluster/transparent/sequences.sh
. "$(dirname "$0")/transparent/sequences.sh"
node_options "cluster.transparent=yes"
test_begin
must with_plugin
must cluster_start 3
must sql 1 "CREATE DATABASE t; USE t; CREATE SEQUENCE s INCREMENT BY 50 CACHE 2; CREATE SEQUENCE n NOCACHE"
all="SELECT CONCAT('s', NEXTVAL(s)) FROM seq_1_to_3; SELECT CONCAT('n', NEXTVAL(n))"
rolls_back() { draws "$1" "BEGIN; $all; ROLLBACK" >/dev/null; }

must rolls_back 1
node_kill 1
must wait_until 30 cluster_has_size 2 2
must rolls_back 2
expect "the next writer goes on above" never_repeated 8
must node_start 1
must rolls_back 1
must node_wipe 3
must node_start 3
must rolls_back 3
expect "so do a node after its crash, and one after an SST" never_repeated 16
for i in 1 2 3; do node_kill $i; done
for i in 1 2 3; do node_launch $i; done
for i in 1 2 3; do must node_wait $i; done
for i in 1 2 3; do must rolls_back $i; done
expect "and all after an outage" never_repeated 28
expect "their rows are equal" rows_are_equal "1 2 3" s n

must session_open locker 1
must session_open drawer 1
must session drawer "SET wsrep_sync_wait = 0" # or its statements would wait before they draw
must session locker "CREATE TABLE t.held (id INT PRIMARY KEY); LOCK TABLES t.held READ"
must in_t 2 "INSERT INTO held VALUES (1)"
must wait_until 30 applier_waits_for_lock 1
session drawer "BEGIN; SELECT CONCAT('n', NEXTVAL(t.n)); ROLLBACK" >>"$LS_WORK/drawn"
must session locker "UNLOCK TABLES"
must rolls_back 2
expect "a node whose appliers wait still draws" never_repeated 33
expect_same "  without an error" 0 "$(grep -cv '^[sn][0-9]*$' "$LS_WORK/drawn")"

id=$(session drawer "SELECT CONNECTION_ID()")
kill -STOP "${LS_PID[2]}" "${LS_PID[3]}"
session_send drawer "SELECT NEXTVAL(t.n)"
expect "without quorum no value is drawn" grep -q "^ERROR 1047" <(session_answer drawer)
kill -CONT "${LS_PID[2]}" "${LS_PID[3]}"
for i in 1 2 3; do must wait_until 60 node_is_synced $i; done
must session drawer "BEGIN; DO NEXTVAL(t.s)"
must sql 1 "SET GLOBAL wsrep_desync = ON"
must session locker "BACKUP STAGE START; BACKUP STAGE BLOCK_DDL"
session_send drawer "SELECT NEXTVAL(t.n)"
must wait_until 30 eval "sql 1 'SHOW PROCESSLIST' | grep -q 'NEXTVAL'"
must sql 1 "KILL QUERY $id"
expect "KILL ends a wait on a paused node" grep -q "^ERROR 1317" <(session_answer drawer)
must session locker "BACKUP STAGE END"
must sql 1 "SET GLOBAL wsrep_desync = OFF"
session_close locker
session_close drawer
