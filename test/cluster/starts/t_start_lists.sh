# Nodes find their cluster whatever has become of their address lists: after a removal and an edit, after an outage, and after
# all their peers were replaced.
# shellcheck source=test/cluster/lib/start.sh
. "$(dirname "$0")/lib/start.sh"
test_begin
NODES=3
for i in 1 2 3; do must node_prepare "$i"; done
must lists 1 1
must lists 2 1 2
must lists 3 1 2 3
must node_start 1 --wsrep-new-cluster
for i in 2 3; do node_launch "$i"; done
for i in 2 3; do must node_wait "$i"; done
must keys_table 1 t.k
must write 1 first 3
must node_stop 1
must lists 2 2
must lists 3 3

for i in 2 3; do node_kill "$i"; done
for i in 2 3; do node_launch "$i"; done
for i in 2 3; do expect "after an outage, node$i returns with a list of itself" node_wait "$i"; done
must write 2 second 3

# node1 knows node2 and node3 only. They are replaced by a node that has never met it.
must node_prepare 4
must lists 4 3
must node_stop 2
must node_start 4
must write 4 third 3
must node_stop 3
must node_stop 4
must node_start 4
expect "a node whose peers were all replaced is dialled" node_start 1
expect_same "and has all rows" 9 "$(rows 1)"
