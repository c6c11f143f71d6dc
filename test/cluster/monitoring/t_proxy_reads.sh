# shellcheck shell=bash
# What docs/operating/load-balancers.md says of ProxySQL and MaxScale, as far as it concerns the node: the variables that
# their monitors read, also while it is cut off. Neither program runs here. And GET_LOCK() is local to a node.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
without_switch
test_begin
NODE_OPTIONS="evs.suspect_timeout=PT15S;"
must spaces_make 3
must cluster_start 3

# proxysql NODE: state, receive queue and cluster status by a SELECT, then the four settings.
proxysql() {
    local name columns=
    for name in LOCAL_STATE LOCAL_RECV_QUEUE CLUSTER_STATUS; do
        columns+="(SELECT VARIABLE_VALUE FROM information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME = 'WSREP_$name'), "
    done
    sql "$1" "SELECT $columns @@read_only, @@wsrep_desync, @@wsrep_reject_queries, @@wsrep_sst_donor_rejects_queries" | xargs
}
reads() { [[ $(proxysql "$1") =~ ^$2 ]]; }
is_unready() { [ "$(status "$1" wsrep_ready)" = OFF ]; }
synced="4 0 Primary (0|OFF) (0|OFF) NONE (0|OFF)$"

for i in 1 2 3; do
    expect "ProxySQL's reads on node$i" wait_until 20 reads $i "$synced"
    expect_same "MaxScale's" "Synced ON 3 $(status 1 wsrep_cluster_state_uuid)" \
        "$(for name in local_state_comment ready cluster_size cluster_state_uuid; do status $i "wsrep_$name"; done | xargs)"
done
expect_same "each node has its own index" "0 1 2" "$(for i in 1 2 3; do status $i wsrep_local_index; done | sort | xargs)"

must session_open holder 1
expect_same "a session takes a named lock" 1 "$(session holder "SELECT GET_LOCK('migration', 0)")"
expect_same "which excludes others on its node" 0 "$(sql 1 "SELECT GET_LOCK('migration', 0)")"
expect_same "but not on another" 1 "$(sql 2 "SELECT GET_LOCK('migration', 0)")"
session_close holder

must space_cut 3
expect "a node that is cut off is not ready" wait_until 20 is_unready 3
expect "which ProxySQL's reads show" wait_until 5 reads 3 "3 0 Primary"
expect "before it is non-primary" wait_until 60 reads 3 "0 0 non-Primary"
must space_mend 3
expect "it returns" wait_until 60 reads 3 "$synced"
