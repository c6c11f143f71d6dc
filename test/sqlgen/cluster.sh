#!/bin/bash
# Three nodes for cluster.py, which speaks to this script as test/harness/serve.sh describes.
# With the argument "binlog" they have binary logs. With further arguments, which are lines for their option files, they
# are ready for the faults of the functions do_*.
# An argument such as 2:LINE is for that node alone. WITH_STATUS=yes gives any nodes the status plugin.
set -u
# shellcheck source=test/harness/serve.sh
. "$(dirname "$0")/../harness/serve.sh"
. "$LS_ROOT/test/cluster/lib/ctl.sh"
. "$LS_ROOT/test/cluster/lib/backup.sh"

# A cached thread can pass error 1213 on to a new connection (docs/reference/server-faults.md).
NODE_CNF=$(
    printf '%s\n' thread-cache-size=0 skip-core-file log-bin-trust-function-creators
    [ "${1:-}" != binlog ] || profile_has binlog || printf '%s\n' log-bin=bin log-slave-updates server-id=1 wsrep-gtid-mode=ON wsrep-gtid-domain-id=7
    printf '%s\n' "${@:2}" | grep -v '^[1-3]:'
    echo "$NODE_CNF"
)

# A file system of its own, which can be filled. As one of LS_DISK, it is unmounted at the end.
tmpdir_make() {
    local dir
    dir=$(node_dir "$1")/tmp
    mkdir "$dir" && mount -t tmpfs -o size=48M tmpfs "$dir" || return 1
    LS_DISK[tmp$1]=$dir
}

start() {
    local i
    work_begin || return 1
    [ $# -gt 0 ] || [ -z "${WITH_STATUS:-}" ] || with_plugin || return 1
    [ $# -gt 0 ] || { cluster_start 3; return; }
    [ ! -r "$(dirname "$PROVIDER")/lockstep_status.so" ] || with_plugin || return 1 # for lockstep_fulltext_repair
    NODE_PRELOAD=$LS_WORK/slow_atan.so
    gcc -shared -fPIC -o "$NODE_PRELOAD" "$LS_ROOT/test/cluster/shims/slow_atan.c" -lm && cluster_prepare 3 || return 1
    for i in 1 2 3; do
        printf '[mysqld]\ngtid-domain-id=%s\n' $((70 + i)) >>"$(node_dir "$i")/my.cnf" # for what is not replicated
        printf '%s\n' "$@" "$i:tmpdir=$(node_dir "$i")/tmp" | sed -n "s/^$i://p" >>"$(node_dir "$i")/my.cnf"
        disk_make "$i" 1500 && tmpdir_make "$i" || return 1
    done
    cluster_launch
}

# quietly COMMAND...: its output goes to the file `answer`, for a finding.
do_quietly() { "do_$1" "${@:2}" >"$LS_WORK/answer" 2>&1; }

do_kill() {
    local i
    for i; do ! node_alive "$i" || kill -STOP "$(node_pid "$i")"; done
    for i; do node_kill "$i"; done
}
do_fill() {
    local i
    for i; do cat /dev/zero >"$(node_dir "$i")/tmp/filler" 2>/dev/null || [ "$(disk_room "$(node_dir "$i")/tmp")" -lt 1024 ] || return 1; done
}
do_free() { rm -f "$LS_WORK"/n[1-3]/tmp/filler; }
do_sync() { sync -f "$(node_dir "$1")/data/"; }
do_power() { power_cut "$@"; }
# do_start NODE... [--OPTION...]
do_start() {
    local i word numbers=() options=()
    for word; do
        if [[ $word = --* ]]; then options+=("$word"); else numbers+=("$word"); fi
    done
    for i in "${numbers[@]}"; do node_launch "$i" "${options[@]}"; done
    for i in 1 2 3; do node_wait "$i" 180 || return 1; done
}
# Three days have passed since their files were written.
do_age() {
    local i
    for i; do find "$(node_dir "$i")/data/" -type f -exec touch -d '3 days ago' {} + || return 1; done
}
# do_remove_logs NODE NUMBER: removes its binary logs before that one, and leaves their index alone.
do_remove_logs() {
    local file
    for file in "$(node_dir "$1")"/data/bin.[0-9][0-9][0-9][0-9][0-9][0-9]; do
        [ $((10#${file##*.})) -ge "$2" ] || rm "$file" || return 1
    done
}
# plain_start NODE OPTION...: a server outside the cluster, which stays for the next cases.
plain_start() {
    ! node_alive "$1" || return 0
    LS_PLUGIN='' node_prepare "$1" || return 1
    node_launch "$1" --wsrep-on=OFF --wsrep-provider=none --wsrep-gtid-mode=OFF --event-scheduler=OFF --innodb-flush-log-at-trx-commit=0 "${@:2}"
    wait_until 120 sql "$1" "DO 0" 2>/dev/null
}
do_replica() { plain_start "$1" --skip-log-bin --server-id=55 --gtid-strict-mode; }
do_source() { plain_start "$1" --log-bin=bin --sync-binlog=0 --binlog-format=MIXED --server-id=33 --gtid-domain-id="$2"; }
do_backup() { rm -rf "$LS_WORK/archive" && backs_up 0 "$1"; }
do_archive() { archive_all "$1"; }
# The restored server is node 4. It runs no events, so that they keep the status that the restore gave them.
do_restore() { restores_to 0 4 --to latest && node_start 4 --wsrep-new-cluster --event-scheduler=OFF; }

serve "${@:2}"
