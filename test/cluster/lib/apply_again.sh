# shellcheck shell=bash
# shellcheck disable=SC2034,SC2004,SC2120 # tests and lib.sh read the variables; LS_DISK is associative
# Three nodes with log_bin, whose appliers can run out of space in tmpdir and for the binary log's caches. Source it after lib.sh.
. "$LS_ROOT/test/cluster/lib/ctl.sh"

LARGE="REPEAT('x', 2000000)"

# link_caches NODE...: MariaDB 10.11 has those caches in tmpdir. 11.8 has a folder beside the binary log, which an SST replaces.
link_caches() {
    local i folder
    for i; do
        folder="$(node_dir "$i")/data/#binlog_cache_files"
        [ ! -e "$folder" ] || { rm -r "$folder" && ln -s "${LS_DISK[$i]}" "$folder"; } || return 1
    done
}

# cluster_start_with_tmpdirs [SETTING...]
cluster_start_with_tmpdirs() {
    local i
    NODES=3
    with_plugin || return 1
    for i in 1 2 3; do
        LS_DISK[$i]=$LS_WORK/tmp$i
        mkdir "${LS_DISK[$i]}" && mount -t tmpfs -o size=64m,uid=mysql tmpfs "${LS_DISK[$i]}" &&
            NODE_CNF=$(printf '%s\n' log-bin=bin log-slave-updates wsrep-slave-threads=4 "tmpdir=${LS_DISK[$i]}" "$@" "$NODE_CNF") node_prepare $i || return 1
    done
    cluster_launch && link_caches 1 2 3
}

resize() {
    local i
    for i in "${@:2}"; do
        mount -o remount,size="$1" "${LS_DISK[$i]}" || return 1
    done
}
enlarge() { resize 64m "$@"; }

# run_short SQL NODE...: runs it on node 1 while those nodes lack space, and waits until it has failed there.
run_short() {
    local i
    must link_caches "${@:2}"
    must resize 1m "${@:2}"
    log_mark "${@:2}"
    must sql 1 "$1"
    for i in "${@:2}"; do
        must wait_until 30 log_adds "$i" "No space left on device"
    done
}

is_stalled() { [ "$(status "$1" lockstep_apply_stalled)" = ON ]; }
names_cause() { ctl "$1" status 2>&1 | tr -s ' \n' ' ' | grep "has failed with error .*No space left on device" >/dev/null; }

# unlink_caches NODE...: for an SST, whose rsync expects a folder there.
unlink_caches() {
    local i folder
    for i; do
        folder="$(node_dir "$i")/data/#binlog_cache_files"
        [ ! -L "$folder" ] || { rm "$folder" && mkdir "$folder" && server_owns "$folder"; } || return 1
    done
}
