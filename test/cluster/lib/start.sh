# shellcheck shell=bash
# What the tests of the start's decision share.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"

data_of() { echo "$(node_dir "$1")/data"; }
rows() { sql "$1" "SET SESSION wsrep_sync_wait=15; SELECT COUNT(*) FROM t.k"; }

# write NODE PREFIX COUNT: that many commits.
write() {
    local i
    for i in $(seq "$3"); do echo "INSERT INTO t.k VALUES ('$2-$i');"; done | client "$1"
}

# lists NODE PEER...: its wsrep_cluster_address.
lists() {
    local node=$1 list='' i
    shift
    for i in "$@"; do list=$list${list:+,}$(node_host "$i"):$(node_group_port "$i"); done
    sed -i "s#^wsrep-cluster-address=.*#wsrep-cluster-address=gcomm://$list#" "$(node_dir "$node")/my.cnf"
}

# with_option NODE OPTION: the argument that adds a provider option.
with_option() {
    echo "--wsrep-provider-options=$(sed -n 's/^wsrep-provider-options="\(.*\)"$/\1/p' "$(node_dir "$1")/my.cnf");$2"
}

# named_discard NODE: the log.discard that its last refusal has printed.
named_discard() { grep -o 'log.discard=[0-9a-f:-]*' "$(node_log "$1")" | tail -n 1; }

# put NODE DIRECTORY: its data directory is a copy of that, file by file.
put() {
    node_kill "$1"
    rm -rf "$(data_of "$1")" "$(node_dir "$1")/started" && cp -a "$2" "$(data_of "$1")" && log_mark "$1"
}

# clone_volume FROM TO: the copy has the original's inodes, as a block device's snapshot has.
clone_volume() {
    rm -rf "$(data_of "$2")" && mv "$(data_of "$1")" "$(data_of "$2")" && cp -a "$(data_of "$2")" "$(data_of "$1")"
}

mark_safe() { sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' "$(data_of "$1")/grastate.dat"; }

# write_zero_grastate NODE: as on a node that was voted out, and then marked safe.
write_zero_grastate() {
    printf 'uuid: 00000000-0000-0000-0000-000000000000\nseqno: -1\nsafe_to_bootstrap: 1\n' >"$(data_of "$1")/grastate.dat" &&
        server_owns "$(data_of "$1")/grastate.dat"
}

waits() { log_adds "$1" "waiting for a primary component" || node_is_synced "$1"; }

# joins_with_discard NODE: starts it, and again with log.discard if it asks for that.
joins_with_discard() {
    log_mark "$1"
    node_launch "$1"
    wait_until 120 node_is_up_or_dead "$1" || return 1
    log_adds "$1" "These commits would be lost" || { node_wait "$1" 90 && return 0; }
    node_kill "$1"
    node_start "$1" "$(with_option "$1" "$(named_discard "$1")")"
}

# rebuild_by_sst NODE: replaces its database, and leaves it a log without a transaction. That log begins at the commit cut,
# which follows the last commit a little later.
rebuild_by_sst() {
    for _ in 1 2 3; do
        sleep 2
        node_stop "$1" && rm "$(data_of "$1")/grastate.dat" && START_TIMEOUT=180 node_start "$1" || return 1
        in_space "$1" "$(ctl_program)" --defaults-file="$(node_dir "$1")/my.cnf" --user=app \
            --socket="$(node_dir "$1")/sock" log --unconfirmed </dev/null | grep -q "No transaction matches" && return 0
    done
    return 1
}
