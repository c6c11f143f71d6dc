# shellcheck shell=bash
# Nodes of 0.6.0 and of this release cannot tell each other their epochs. A primary component is forced on one node, and the other two
# are a quorum of the old members: they form no second one, whichever side is upgraded first.
# shellcheck source=test/cluster/lib/upgrades.sh
. "$(dirname "$0")/lib/upgrades.sh"
# shellcheck source=test/cluster/lib/start.sh
. "$(dirname "$0")/lib/start.sh"
test_begin
must with_plugin
cluster_of_release 271ca7f7
must tables_equal "1 2 3" t.k
kill -STOP "$(node_pid 2)" "$(node_pid 3)"
for i in 2 3; do node_kill "$i"; done
must wait_until 30 not_primary 1
must sql 1 "SET GLOBAL wsrep_provider_options='pc.bootstrap=1'"
must node_wait 1
must write 1 forced 1

say "  the two are upgraded first"
log_mark 2 3
for i in 2 3; do node_launch "$i"; done
for i in 2 3; do
    expect "node$i waits beside the other, and names both ways out" \
        wait_until 60 log_adds "$i" "connected to: node$((5 - i)).*files have cluster format 8.*$WAYS_OUT"
done
sleep 5 # several election timeouts
for i in 2 3; do
    expect "node$i forms no second primary component" eval "runs_unsynced $i && ! log_adds $i 'New COMPONENT: primary = yes'"
    node_kill "$i"
done
mark_safe 2
node_launch 2 --wsrep-new-cluster
expect "a bootstrap fails" ends_within 60 2
expect "  and names both ways out" log_adds 2 "Not bootstrapping the cluster: .*$WAYS_OUT"
node_kill 2
must node_prepare 4
node_launch 4 --wsrep-new-cluster
expect "so does that of an empty node" ends_within 60 4
expect "  with both ways out" log_says 4 "Not bootstrapping the cluster: .*a release before 0.8.0.*$WAYS_OUT"

say "  the one is upgraded first"
must node_stop 1
must node_start 1
log_mark 2 3
for i in 2 3; do node_launch "$i" "$old"; done
for i in 2 3; do
    must wait_until 90 node_is_up_or_dead "$i"
    expect "node$i forms no second primary component" node_is_dead "$i"
    expect "and is told to upgrade" log_adds "$i" "refused to admit this node: .*Upgrade the older node"
    node_kill "$i"
done

say "  all are upgraded"
log_mark 2 3
for i in 2 3; do must node_start "$i"; done
expect "they join without an SST" came_back_by_ist 2 3
expect_same "and have the row of the forced component" "1 1" "$(rows 2) $(rows 3)"
expect "at format 10" has_format 2 10
