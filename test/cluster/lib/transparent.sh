# shellcheck shell=bash
# For the tests of cluster.transparent. The nodes need the status plugin (with_plugin).
# shellcheck source=test/cluster/lib.sh
declare -F test_begin >/dev/null || . "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"

# transparent_is ON|OFF NODE...
transparent_is() {
    local i
    for i in "${@:2}"; do [ "$(status "$i" lockstep_transparent)" = "$1" ] || return 1; done
}

# transparent_set yes|no NODE...: changes it on the first of these nodes, and waits for all of them.
transparent_set() {
    ctl_exits 0 "$2" set "cluster.transparent=$1" && wait_until 30 transparent_is "$([ "$1" = yes ] && echo ON || echo OFF)" "${@:2}"
}
