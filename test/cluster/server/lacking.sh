# shellcheck shell=bash
# For the tests in which the members' servers differ. Source it after lib.sh.
# shellcheck source=test/cluster/lib/transparent.sh
. "$(dirname "$0")/lib/transparent.sh"

# lacking_server SYMBOL...: makes a copy of the server that does not export them. `lacking COMMAND...` starts that one.
lacking_server() {
    mkdir -p "$LS_WORK/bin" && "$LS_ROOT/test/cluster/programs/other_server.py" "$(command -v mariadbd)" "$LS_WORK/bin/mariadbd" hide "$@" &&
        chmod -R 755 "$LS_WORK/bin"
}
lacking() { PATH=$LS_WORK/bin:$PATH "$@"; }

# fails_for REGEX NODE SQL: the statement fails, and its error or its warnings say that.
fails_for() {
    local said
    said=$(printf '%s;\nSHOW WARNINGS;\n' "$3" | client "$2" --force 2>&1)
    [[ $said = *ERROR* ]] && grep -qE -- "$1" <<<"$said" && return 0
    say "    | $said"
    return 1
}
# all_synced NODE...: they are the members, and each has applied all commits so far.
all_synced() {
    local i
    for i; do sql "$i" "SET wsrep_sync_wait = 15; SELECT 1" >/dev/null && node_is_synced "$i" && cluster_has_size "$i" $# || return 1; done
}
# problem_is CODE LEVEL NODE...: `status` has this problem for just these nodes.
problem_is() {
    ctl 1 status --json >"$LS_WORK/ctl.out" 2>"$LS_WORK/ctl.err"
    ctl_json "sorted((p['level'], p['node']) for p in j['problems'] if p['code'] == '$1') == [('$2', 'node' + i) for i in '${*:3}'.split()]"
}
