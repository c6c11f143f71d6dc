# shellcheck shell=bash
# A node that an SST has rebuilt has no write-set in its log. It keeps the commits that a bootstrap has left out, and joins
# unasked if there are none.
. "$(dirname "$0")/lib/start.sh"
test_begin

# Node 3, which has left earlier, is bootstrapped and overtakes the others.
bootstrap_behind() {
    node_stop 1 && node_stop 2 && mark_safe 3 && node_start 3 --wsrep-new-cluster && write 3 "$1" 40
}

must cluster_prepare 3
must cluster_launch
must keys_table 1 t.k
must write 1 all 3
must rebuild_by_sst 2
must node_stop 3
must bootstrap_behind first
expect "a node that has lost only views joins" node_start 2
must node_start 1

must node_stop 3
must write 1 lone 4
must rebuild_by_sst 2
must bootstrap_behind second
log_mark 2
node_launch 2
must wait_until 120 node_is_up_or_dead 2
must log_adds 2 "These commits would be lost"
node_kill 2
expect "with the name, it joins" node_start 2 "$(with_option 2 "$(named_discard 2)")"
expect "and has the cluster's rows" tables_equal "2 3" t.k
