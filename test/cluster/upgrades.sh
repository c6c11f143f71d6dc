# shellcheck shell=bash
# For tests that upgrade a cluster of an earlier release, node by node.
# shellcheck source=test/cluster/streams.sh
. "$(dirname "${BASH_SOURCE[0]}")/streams.sh"
# shellcheck source=test/cluster/ctl.sh
. "$(dirname "${BASH_SOURCE[0]}")/ctl.sh"

# cluster_of_release COMMIT [DISK_MB]: three nodes with the tables t.k and t.s. Sets `old` to the argument that starts a node on that release.
cluster_of_release() {
    local i
    must "$LS_ROOT/scripts/build-release" "$1"
    must install -m 644 "$LS_ROOT/build/releases/$1/liblockstep.so" "$LS_WORK/old.so"
    old=--wsrep-provider=$LS_WORK/old.so
    must cluster_prepare 3
    for i in 1 2 3; do [ -z "${2:-}" ] || must disk_make "$i" "$2"; done
    must node_start 1 "$old" --wsrep-new-cluster
    for i in 2 3; do node_launch "$i" "$old"; done
    for i in 2 3; do must node_wait "$i"; done
    must streams_table
    must keys_table 1 t.k
}

raise() { sql "$1" "SET GLOBAL wsrep_provider_options='cluster.raise_format=$2'" 2>/dev/null; }
has_format() { [ "$(status "$1" lockstep_format)" = "$2" ]; }

# swap HOW NODE WRITER [ARG]: the node stops or crashes and starts again, while another one takes writes.
round=0
swap() {
    local how=$1 node=$2 writer=$3 load=l$((round += 1))
    shift 3
    load_start "$load" "$writer" t.k
    must load_grows "$load"
    log_mark "$node"
    must "node_$how" "$node"
    must node_start "$node" "$@"
    must load_grows "$load"
    load_stop "$load"
    expect "node$node is back by IST" came_back_by_ist "$node"
    expect "and has every acknowledged row" nothing_lost "$load" "$node" t.k
}

# upgrade_as_documented COMMIT FORMAT: the manual's steps from that release, with a crash and a downgrade on the way.
upgrade_as_documented() {
    local i
    must with_plugin
    cluster_of_release "$1"
    swap stop 1 2
    swap kill 2 3
    expect "the cluster keeps format $2" has_format 1 "$2"
    expect "an old node prevents a higher one" ctl_exits 4 1 upgrade-format --yes
    swap stop 3 1
    swap kill 1 2 "$old"
    swap stop 1 3

    load_start raising 2 t.k
    must load_grows raising
    expect "upgrade-format works under writes" ctl_exits 0 1 upgrade-format --yes
    for i in 1 2 3; do expect "node$i has format 10" wait_until 10 has_format "$i" 10; done
    must load_grows raising
    load_stop raising

    for i in 1 2 3; do must node_kill "$i"; done
    log_mark 3
    node_launch 3 "$old"
    expect "the old release does not start on the new files" ends_within 30 3
    expect "and says why" log_adds 3 "written by a newer version"
    for i in 1 2 3; do node_launch "$i"; done
    for i in 1 2 3; do must node_wait "$i"; done
    for i in 1 2 3; do expect "node$i has every acknowledged row after an outage" nothing_lost raising "$i" t.k; done
    expect "verify finds the nodes equal" ctl_exits 0 1 verify
    expect "and the cluster is healthy" eventually ctl_exits 0 1 status
}
