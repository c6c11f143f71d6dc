#!/bin/bash
# Like ../cluster.sh, for one SIDE of the comparison: single, lockstep or galera. All have the same settings.
# READABLE is the only directory whose files SQL may use. With TRANSPARENT, cluster.transparent makes the ids consecutive.
set -u
# shellcheck source=test/harness/serve.sh
. "$(dirname "$0")/../../harness/serve.sh"

start_single() {
    NODE_CNF+=$'\nwsrep-on=OFF\nwsrep-provider=none'
    cluster_prepare 1 && node_launch 1 && wait_until "$START_TIMEOUT" sql 1 "DO 0" 2>/dev/null
}

start_lockstep() { with_plugin && cluster_start 3; }
start_galera() { cluster_start 3; }

start() {
    profile_without schema "a single server would lack it" >/dev/null
    profile_without events "an event would write at another moment on each side" >/dev/null
    work_begin && "start_$SIDE" 2> >(grep -v 'failed to retrieve the MAC address' >&2)
}

# Statistics that change in the background would change plans, and with them the order of rows.
NODE_CNF=$(
    printf '%s\n' thread-cache-size=0 skip-core-file log-bin-trust-function-creators \
        innodb-stats-auto-recalc=OFF innodb-use-native-aio=OFF skip-symbolic-links "secure-file-priv=$READABLE"
    [ -n "${TRANSPARENT:-}" ] || echo wsrep-auto-increment-control=OFF
    [ "${1:-}" != binlog ] || profile_has binlog || printf '%s\n' log-bin=bin log-slave-updates server-id=1
    echo "$NODE_CNF"
)
engines=${TRANSPARENT:+convert}
export LOCKSTEP_PROVIDER_OPTIONS="cluster.transparent=${TRANSPARENT:-no};cluster.other_engines=${engines:-keep}" # Galera would refuse them
THREADS=1
serve "$@"
