# shellcheck shell=bash
# The volume of a cluster of one is cloned. Under a new name the clone forms no second primary component. Under the same name
# it cannot be told from a node that has moved, but its history can.
# shellcheck source=test/cluster/lib/start.sh
. "$(dirname "$0")/lib/start.sh"
test_begin
NODES=2
for i in 1 2; do must node_prepare "$i" && lists "$i" "$i"; done
must node_start 1 --wsrep-new-cluster
must keys_table 1 t.k
must node_stop 1
must clone_volume 1 2
# This file keeps its inode, and gets its bytes back.
identity=$(find "$(data_of 2)" -name "lockstep-identity.*" | sort | tail -n 1)
must cp "$identity" "$LS_WORK/identity"

must node_start 1
log_mark 2
node_launch 2
must wait_until 90 waits 2
expect "under a new name and address the clone waits" runs_unsynced 2
expect "and says what to do" log_adds 2 "taken for a copy.*bootstrap"
must node_stop 1
node_kill 2

# Both start from the same files again, so that their views have the same members and seqnos.
must cp "$LS_WORK/identity" "$identity"
must put 1 "$(data_of 2)"
must node_start 1
expect "a lone node restarts by itself at a new address" node_start 2 --wsrep-node-name=node1
must write 1 original 5
must write 2 clone 3
must node_stop 2
must rm "$(data_of 2)"/lockstep*
must lists 2 1
log_mark 2
node_launch 2
expect "without its log the clone does not pass for the original" ends_within 60 2
expect "it says why" log_adds 2 "it has diverged.*log.discard="
node_kill 2
must node_start 2 "$(with_option 2 "$(named_discard 2)")"
expect "told to, it takes the original's rows" tables_equal "1 2" t.k
