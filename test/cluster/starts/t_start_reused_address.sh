# shellcheck shell=bash
# An empty node of cluster B gets the address of a dead node of cluster A, which has the same name and still dials there.
# shellcheck source=test/cluster/lib/start.sh
. "$(dirname "$0")/lib/start.sh"
test_begin
NODES=3
for i in 1 2 3; do must node_prepare "$i"; done
must lists 1 1 2
must lists 2 1 2
must lists 3 3
must node_start 1 --wsrep-new-cluster "$(with_option 1 pc.weight=2)"
must node_start 2
must keys_table 1 t.k
must write 1 a 1
must node_start 3 --wsrep-new-cluster
must keys_table 3 t.k
must write 3 b 2

must node_wipe 2
must lists 2 3
kill -STOP "$(node_pid 3)"
node_launch 2
has_met_a() { log_says 2 "Not joining node1 .* wsrep_cluster_address does not lead" || node_is_synced 2; }
must wait_until 90 has_met_a
expect "A has dialled it, and it does not join" runs_unsynced 2
kill -CONT "$(node_pid 3)"
must node_wait 2
expect_same "it joins B" "$(status 3 wsrep_cluster_state_uuid)" "$(status 2 wsrep_cluster_state_uuid)"
expect_same "and has B's rows" 2 "$(rows 2)"
expect "A is without it" cluster_wait_size 1 1
