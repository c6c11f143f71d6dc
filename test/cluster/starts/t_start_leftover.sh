# The address of a removed node stays in a list, and a staging cluster of the same name gets it. After an outage, production
# does not join that cluster, and forms again once the address is out of its lists.
# shellcheck source=test/cluster/lib/start.sh
. "$(dirname "$0")/lib/start.sh"
test_begin
must cluster_start 3
must keys_table 1 t.k
must write 1 production 5
must tables_equal "1 2 3" t.k
member=$(status 3 wsrep_gcomm_uuid)
must node_stop 3
must sql 1 "SET GLOBAL wsrep_provider_options='cluster.forget=$member'"
must write 1 later 1
must tables_equal "1 2" t.k
kill -STOP "$(node_pid 1)" "$(node_pid 2)"
for i in 1 2; do node_kill "$i"; done

must rm "$(data_of 3)/grastate.dat"
must lists 3 3
must node_start 3 --wsrep-new-cluster
must sql 3 "DELETE FROM t.k"

log_mark 1
node_launch 1
has_met_it() { log_adds 1 "Not joining node .* it is in another cluster" || node_is_synced 1; }
must wait_until 90 has_met_it
expect "node1 does not join it" runs_unsynced 1
node_kill 1
for i in 1 2; do must lists "$i" 1 2; done
node_launch 1
must node_start 2
must node_wait 1
expect_same "production keeps its rows" "6 6" "$(rows 1) $(rows 2)"

must node_stop 2
must rm "$(data_of 2)/grastate.dat"
must node_stop 1
must lists 2 1 2 3
must node_start 2
expect_same "without grastate.dat a node does join it" 0 "$(rows 2)"
