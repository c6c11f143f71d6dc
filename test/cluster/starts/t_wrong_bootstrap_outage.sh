# A node that lacks commits is bootstrapped while the other nodes are down, without its position or with it. They keep their
# data, however often they are restarted.
# shellcheck source=test/cluster/lib/start.sh
. "$(dirname "$0")/lib/start.sh"
. "$(dirname "$0")/lib/ctl.sh"
test_begin
must cluster_start 3
must keys_table 1 t.k
uuid=$(status 1 wsrep_cluster_state_uuid)

# outage PREFIX: node3 misses five commits, and the other nodes crash.
outage() {
    must node_stop 3
    must write 1 "$1" 5
    must tables_equal "1 2" t.k
    kill -STOP "$(node_pid 1)" "$(node_pid 2)"
    for i in 1 2; do node_kill "$i"; done
    log_mark 1 2 3
}
refuses() { log_adds "$1" "Not joining node .* it is in another cluster .* remove grastate.dat" || node_is_synced "$1"; }
reports_other() { ctl_exits 1 "$1" status && ctl_said "sees another primary component"; }

say "  without grastate.dat"
outage first
node_launch 1
must wait_until 90 waits 1
must rm "$(data_of 3)/grastate.dat"
node_launch 3 --wsrep-new-cluster
must wait_until 90 node_is_up_or_dead 3
expect "beside a node that waits, it exits" log_adds 3 "Not bootstrapping from this .*node1 at .* has data of this cluster"
for i in 1 3; do node_kill "$i"; done

must write_zero_grastate 3
must node_start 3 --wsrep-new-cluster
node_launch 1
must wait_until 90 refuses 1
expect "node1 does not join the new cluster" runs_unsynced 1
node_launch 2
must wait_until 90 log_adds 2 "runs another cluster of this name"
for i in 1 2; do expect "node$i forms no second one beside it" runs_unsynced "$i"; done
kill -STOP "$(node_pid 3)"
for i in 1 2; do node_kill "$i" && node_launch "$i"; done
for i in 1 2; do must node_wait "$i"; done
kill -CONT "$(node_pid 3)"
for i in 1 2; do must node_stop "$i" && must node_start "$i"; done
for i in 1 2; do
    expect_same "node$i is in its own cluster, with its rows" "$uuid 5" "$(status "$i" wsrep_cluster_state_uuid) $(rows "$i")"
    expect "status reports the other cluster on node$i" eventually reports_other "$i"
    expect "node$i is not told to discard anything" eval "! log_adds $i log.discard"
done

must node_stop 3
must lists 3 1 2
node_launch 3
must wait_until 90 refuses 3
node_kill 3
name=$(sed -n "s/.*this node's data (\([0-9a-f-]*\), up to seqno \([0-9]*\)).*/\1:\2/p" "$(node_log 3)" | tail -n 1)
expect "with log.discard, the new cluster's node joins" node_start 3 "$(with_option 3 "log.discard=$name")"
expect_same "and has the rows" 5 "$(rows 3)"

say "  with safe_to_bootstrap: 1"
outage second
must mark_safe 3
must node_start 3 --wsrep-new-cluster
for i in 1 2; do
    node_launch "$i"
    must wait_until 90 node_is_up_or_dead "$i"
    expect "node$i keeps its data" log_adds "$i" "These commits would be lost. To keep them, stop that cluster and bootstrap this node"
    node_kill "$i"
done
must node_stop 3
must mark_safe 1
must node_start 1 --wsrep-new-cluster
must node_start 2
must node_wipe 3
must node_start 3
expect_same "as advised, all have all rows" "10 10 10" "$(rows 1) $(rows 2) $(rows 3)"
