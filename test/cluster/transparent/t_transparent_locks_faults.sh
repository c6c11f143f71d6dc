# Named locks under cluster.transparent outlast the restarts of other nodes, and end with their own. A node that returns by IST or SST
# knows them, and a node that was cut off commits nothing for a former holder.
# shellcheck shell=bash source=test/cluster/transparent/named_locks.sh
. "$(dirname "$0")/transparent/named_locks.sh"
NODE_OPTIONS="cluster.transparent=yes"
test_begin
must cluster_start 3
must sql 1 "CREATE DATABASE t; CREATE TABLE t.k (id INT PRIMARY KEY)"
isolate() { must sql "$1" "SET GLOBAL wsrep_provider_options = 'gmcast.isolate=$2'"; }
knows_holders() {
    [ "$(sql "$1" "SELECT GET_LOCK('kept', 0), GET_LOCK('other', 0), SUM(IS_FREE_LOCK(CONCAT(seq))) FROM t.seq_1_to_400" | xargs)" = "0 1 0" ]
}

must holds keeper 1 kept
must is_silent session keeper "SELECT COUNT(*) INTO @n FROM t.seq_1_to_400 WHERE GET_LOCK(CONCAT(seq), 0)"
must holds crasher 3 crashed
must waits heir 2 crashed
node_kill 3
expect_same "a crashed node's lock passes to its waiter" 1 "$(session_answer heir)"
log_mark 3
must node_start 3
expect "that node returns by IST" came_back_by_ist 3
expect "  and knows the holders" knows_holders 3

must holds stopper 3 stopped
must node_stop 3
expect_same "a stopped node's lock is free" 1 "$(sql 2 "SELECT GET_LOCK('stopped', 10)")"
rm "$(node_dir 3)/data/grastate.dat"
must node_start 3
expect "that node receives an SST" log_adds 3 "SST received:"
expect "  and knows the holders" knows_holders 3
must waits late 3 kept
expect_same "the holder was not disturbed" 1 "$(session keeper "SELECT RELEASE_LOCK('kept')")"
expect_same "  and the new node's waiter follows it" 1 "$(session_answer late)"

must holds idle 1 idle
must holds writer 1 writer
must is_silent session writer "BEGIN; INSERT INTO t.k VALUES (1)"
must session_open bystander 1
must waits cut 1 kept
must waits successor 2 writer
isolate 1 1
expect_same "a cut-off node's lock passes on" 1 "$(session_answer successor)"
must wait_until 30 not_primary 1
expect "its waiter gets error 1047" grep -q "^ERROR 1047 " <(session_answer cut)
expect "  as does a new request" refused 1047 1 "SELECT GET_LOCK('new', 0)"
expect "  and a question" refused 1047 1 "SELECT IS_FREE_LOCK('new')"
expect_same "  but not one for a lock of lockstepctl" 1 "$(sql 1 "SELECT GET_LOCK('lockstep-recover', 0)")"
expect "the node closes the former holders' connections" wait_until 10 has_closed 1 3
isolate 1 0
must wait_until 60 node_is_synced 1
expect "after its return, a former holder cannot commit" is_closed writer "COMMIT"
expect "  nor write" is_closed idle "INSERT INTO t.k VALUES (2)"
expect_silent "  while another session can" session bystander "INSERT INTO t.k VALUES (3)"
expect_same "only that row exists" 3 "$(sql 2 "SET wsrep_sync_wait = 15; SELECT GROUP_CONCAT(id) FROM t.k")"
expect_same "the node knows the new holders" "0 0 1" "$(sql 1 "SELECT GET_LOCK('writer', 0), GET_LOCK('kept', 0), GET_LOCK('idle', 0)" | xargs)"

for n in 1 2 3; do isolate $n 1; done
for n in 1 2 3; do must wait_until 30 not_primary $n; done
isolate 2 0
must sql 2 "SET GLOBAL wsrep_provider_options = 'pc.bootstrap=yes'"
must wait_until 60 node_is_synced 2
expect "a forced primary component begins without locks" holds forced 2 kept
isolate 1 0
isolate 3 0
for n in 1 3; do
    must wait_until 60 node_is_synced $n
    expect_same "  and node$n learns the new holder" "0 1" "$(sql $n "SELECT GET_LOCK('kept', 0), GET_LOCK('writer', 5)" | xargs)"
done

for n in 1 2 3; do node_kill $n; done
for n in 1 2; do must node_launch $n; done
for n in 1 2; do must wait_until 90 node_is_synced $n; done
expect "after an outage the locks are free, also while a node is missing" holds revived 1 kept
must node_start 3
for n in 2 3; do expect_same "  and node$n knows the new holder" 0 "$(sql $n "SELECT GET_LOCK('kept', 0)")"; done
