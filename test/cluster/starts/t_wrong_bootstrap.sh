# A node without a position is bootstrapped beside its running cluster, in each way and twice. It exits, and the other nodes
# can be restarted in turn.
# shellcheck source=test/cluster/lib/start.sh
. "$(dirname "$0")/lib/start.sh"
test_begin
must cluster_start 3
must keys_table 1 t.k
uuid=$(status 1 wsrep_cluster_state_uuid)
must node_stop 3
must write 1 acknowledged 5

# exits DESCRIPTION ARG...
exits() {
    rm -f "$(node_dir 3)/started"
    log_mark 3
    node_launch 3 "${@:2}"
    must wait_until 90 node_is_up_or_dead 3
    expect "$1: it exits" node_is_dead 3
    expect "$1: and says how to join" log_adds 3 \
        "Not bootstrapping from this .*node[12] at .* runs this cluster: to join, list it in wsrep_cluster_address and start without"
    node_kill 3
}

must rm "$(data_of 3)/grastate.dat"
exits "without grastate.dat" --wsrep-new-cluster
exits "again, by a leftover gcomm://" --wsrep-cluster-address=gcomm://
must write_zero_grastate 3
exits "with a zero UUID, marked safe" --wsrep-new-cluster

for i in 1 2; do must node_stop "$i" && must node_start "$i"; done
expect "as advised, it joins" node_start 3
expect_same "all have the rows" "5 5 5" "$(rows 1) $(rows 2) $(rows 3)"
expect_same "of the same cluster" "$uuid" "$(status 3 wsrep_cluster_state_uuid)"
