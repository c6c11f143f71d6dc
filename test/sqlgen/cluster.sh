#!/bin/bash
# Starts three nodes, prints their directory, password and pids, and keeps them until its input ends.
# With the argument "binlog" they have binary logs.
set -u
. "$(dirname "$0")/../../scripts/lib/cluster.sh"

# A cached thread can pass error 1213 on to a new connection (docs/limits.md).
NODE_CNF=$(
    printf '%s\n' thread-cache-size=0 skip-core-file log-bin-trust-function-creators
    [ "${1:-}" != binlog ] || profile_has binlog || printf '%s\n' log-bin=bin log-slave-updates server-id=1 wsrep-gtid-mode=ON wsrep-gtid-domain-id=7
    echo "$NODE_CNF"
)
work_begin >&2 && cluster_start 3 >&2 </dev/null || exit 1
printf '%s\n' "$LS_WORK" "${MYSQL_PWD:-}" "$(node_pid 1) $(node_pid 2) $(node_pid 3)"
read -r _
