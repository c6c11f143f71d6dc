# shellcheck shell=bash
# The node that is behind is bootstrapped. The nodes with newer commits keep them until an operator names them: after a switch
# from Galera by hand, and with a write-set log.
# shellcheck source=test/cluster/lib/start.sh
. "$(dirname "$0")/lib/start.sh"
profile_without log_key "both providers get the same options, and Galera refuses this one"
without_read_wait
test_begin
galera=--wsrep-provider=/usr/lib/galera/libgalera_smm.so
must cluster_prepare 2
must node_start 1 "$galera" --wsrep-new-cluster
must node_start 2 "$galera"
must keys_table 1 t.k

# keeps DESCRIPTION: node1 does not join node2.
keeps() {
    log_mark 1
    node_launch 1
    must wait_until 90 node_is_up_or_dead 1
    expect "$1: node1 exits" node_is_dead 1
    expect "$1: and names its commits" log_adds 1 "Not joining the cluster.*These commits would be lost.*log.discard="
    node_kill 1
}

# behind PREFIX: node2 lacks 50 rows, and is bootstrapped.
behind() {
    must node_stop 2
    must write 1 "$1" 50
    must node_stop 1
    must mark_safe 2
    must node_start 2 --wsrep-new-cluster
    keeps "$1, ahead"
    must write 2 "other $1" 60
    keeps "$1, overtaken"
}

behind galera
must node_wipe 2
must node_start 1 --wsrep-new-cluster
expect_same "bootstrapped instead, node1 has its rows" 50 "$(rows 1)"
must node_start 2

behind lockstep
must node_start 1 "$(with_option 1 "$(named_discard 1)")"
expect "with log.discard it joins" tables_equal "1 2" t.k
expect "and says what is lost" log_says 1 "Discarding commits.*They are lost"
