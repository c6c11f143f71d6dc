#!/bin/bash
# Starts three nodes, prints their directory, password and pids, and keeps them until its input ends.
# With the argument "binlog" they have binary logs. With further arguments, which are lines for their option files, they
# are ready for faults. Each line of the input is then one of the functions do_*, and the answer is its code and the pids.
set -u
. "$(dirname "$0")/../../scripts/lib/cluster.sh"
. "$LS_ROOT/test/cluster/ctl.sh"
. "$LS_ROOT/test/cluster/backup.sh"

# A cached thread can pass error 1213 on to a new connection (docs/limits.md).
NODE_CNF=$(
    printf '%s\n' thread-cache-size=0 skip-core-file log-bin-trust-function-creators "${@:2}"
    [ "${1:-}" != binlog ] || profile_has binlog || printf '%s\n' log-bin=bin log-slave-updates server-id=1 wsrep-gtid-mode=ON wsrep-gtid-domain-id=7
    echo "$NODE_CNF"
)

begin() {
    work_begin || return 1
    [ $# -gt 0 ] || { cluster_start 3; return; }
    [ ! -r "$(dirname "$PROVIDER")/lockstep_status.so" ] || with_plugin || return 1 # for lockstep_fulltext_repair
    NODE_PRELOAD=$LS_WORK/slow_atan.so
    gcc -shared -fPIC -o "$NODE_PRELOAD" "$LS_ROOT/test/cluster/slow_atan.c" -lm && cluster_start_on_disks 3 1500
}
pids() { echo "$(node_pid 1) $(node_pid 2) $(node_pid 3)"; }

do_kill() {
    local i
    for i; do ! node_alive "$i" || kill -STOP "$(node_pid "$i")"; done
    for i; do node_kill "$i"; done
}
do_power() { power_cut "$@"; }
do_start() {
    local i
    for i; do node_launch "$i"; done
    for i in 1 2 3; do node_wait "$i" 180 || return 1; done
}
do_backup() { rm -rf "$LS_WORK/archive" && backs_up 0 "$1"; }
do_archive() { archive_all "$1"; }
# The restored server is node 4. It runs no events, so that they keep the status that the restore gave them.
do_restore() { restores_to 0 4 --to latest && node_start 4 --wsrep-new-cluster --event-scheduler=OFF; }

begin "${@:2}" >&2 </dev/null || exit 1
printf '%s\n' "$LS_WORK" "${MYSQL_PWD:-}" "$(pids)"
while read -ra words; do
    "do_${words[0]}" "${words[@]:1}" >"$LS_WORK/answer" 2>&1 </dev/null
    echo "$? $(pids)"
done
