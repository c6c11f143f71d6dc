# shellcheck shell=bash
# Clusters with replicas. Source it after cluster.sh, and call with_plugin first.
#
# replicas_prepare VOTERS REPLICAS   nodes 1 to VOTERS vote; the others are replicas in the site b
# replicas_launch                    starts the voters, and then all replicas at once
# spaces_make_sites VOTERS REPLICAS US   namespaces for those, with this one-way delay between the two groups
# replica_is_current I               it is Synced, and lags by less than a second

VOTERS=0

replicas_prepare() {
    local i
    VOTERS=$1
    cluster_prepare $(($1 + $2)) || return 1
    for i in $(seq $(($1 + 1)) "$NODES"); do
        NODE_OPTIONS="node.role=replica;node.site=b;$NODE_OPTIONS" node_configure "$i" || return 1
    done
}

replicas_launch() {
    local i
    NODES=$VOTERS cluster_launch || return 1
    for i in $(seq $((VOTERS + 1)) "$NODES"); do node_launch "$i"; done
    for i in $(seq $((VOTERS + 1)) "$NODES"); do
        START_TIMEOUT=$((3 * START_TIMEOUT)) node_wait "$i" && wait_until 60 replica_is_current "$i" || return 1
    done
}

spaces_make_sites() {
    local a b all=$(($1 + $2)) ways=
    for ((a = 1; a < all; a++)); do
        for ((b = a + 1; b <= all; b++)); do
            ways=$ways${ways:+,}$(((a <= $1) != (b <= $1) ? $3 : 100))
        done
    done
    spaces_make_far $all "$ways"
}

replica_is_current() { node_is_synced "$1" && [[ $(status "$1" lockstep_replica_lag_seconds) = 0.* ]]; }
