# A member at a new address may be a copy, and takes no part unless its list leads to the cluster. Both sides say so. In its
# place, a member without grastate.dat finds its cluster with any list, unless that leads to another one.
# shellcheck source=test/cluster/lib/start.sh
. "$(dirname "$0")/lib/start.sh"
test_begin
must cluster_start 2
must keys_table 1 t.k
must write 1 before 3
must tables_equal "1 2" t.k
kill -STOP "$(node_pid 1)" "$(node_pid 2)"
for i in 1 2; do node_kill "$i"; done

moved=--wsrep-node-address=localhost:$(node_group_port 2)
must lists 2 2
log_mark 1 2
node_launch 1
node_launch 2 "$moved"
expect "the other node names it as missing" wait_until 90 log_adds 1 "are missing: node2 .*connected but silent: see its error log"
expect "it says why" wait_until 90 log_adds 2 "are missing: node1 .*wsrep_cluster_address does not lead to it"
expect "and what to do" log_adds 2 "If it is the member and has moved, list a missing node there"
expect "neither is primary" eval "runs_unsynced 1 && runs_unsynced 2"
node_kill 2
must lists 2 1
expect "which works" node_start 2 "$moved"
must node_wait 1
must node_stop 2
must node_start 2

must node_stop 2
must lists 2 2
must rm "$(data_of 2)/grastate.dat"
expect "without grastate.dat it returns" node_start 2
expect_same "with the rows" 3 "$(rows 2)"

must node_prepare 3
must lists 3 3
must node_start 3 --wsrep-new-cluster
must node_stop 2
must lists 2 3
must rm "$(data_of 2)/grastate.dat"
must node_start 2
expect_same "a list that leads to another cluster goes first" \
    "$(status 3 wsrep_cluster_state_uuid)" "$(status 2 wsrep_cluster_state_uuid)"
