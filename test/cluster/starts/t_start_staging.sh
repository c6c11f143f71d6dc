# shellcheck shell=bash
# A copy of a member that lists only other hosts stays away from the original's cluster, whose addresses are in its log.
# shellcheck source=test/cluster/lib/start.sh
. "$(dirname "$0")/lib/start.sh"
test_begin
must cluster_start 2
must keys_table 1 t.k
must write 1 production 5
must tables_equal "1 2" t.k
must node_prepare 3
must lists 3 3 4

# stays_away DESCRIPTION ARG...
stays_away() {
    log_mark 1 3
    node_launch 3 "${@:2}"
    must wait_until 90 waits 3
    expect "$1: it waits" runs_unsynced 3
    expect "$1: it has not dialled production" eval "! log_adds 3 'connection established'"
    node_kill 3
}

must node_kill 2
must cp -a "$(data_of 2)" "$LS_WORK/crashed"
must node_start 2
must node_stop 2
must put 3 "$(data_of 2)"
must node_start 2
stays_away "a stopped member's copy"
stays_away "at its second start"

must mark_safe 3
must node_start 3 --wsrep-new-cluster
must sql 3 "DELETE FROM t.k"
expect_same "bootstrapped, it is a cluster of its own" 1 "$(status 3 wsrep_cluster_size)"
expect_same "production keeps its rows" 5 "$(rows 1)"

must node_stop 2
must put 3 "$LS_WORK/crashed"
stays_away "a crashed member's copy under the same name" --wsrep-node-name=node2
