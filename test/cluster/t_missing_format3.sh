# shellcheck shell=bash
# A cluster of format 3 with a dead node, and with a fence; then it is raised, and remembers its members.
NODE_OPTIONS="cluster.format=3"
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/ctl.sh"
. "$(dirname "$0")/missing_by_address.sh"
NODE_CNF=loose-plugin-wsrep-provider=ON # as MariaDB 11 has it by default
test_begin
must with_plugin
must cluster_start 3
check_missing_by_address "the cluster remembers its members only from format 4"
check_fence galera
must node_stop 3
must cluster_wait_size 2 1 2
expect "upgrade-format names a node that it cannot check" eval "ctl_exits 0 1 upgrade-format --dry-run && ctl_said 'is missing, so its release'"
must node_start 3
must ctl_exits 0 1 upgrade-format --yes
must node_stop 3
named() { ctl_exits 1 1 status && ctl_said "node3: is missing: it left cleanly"; }
expect "a raised cluster expects the members that it had" eventually named
