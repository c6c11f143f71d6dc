# shellcheck shell=bash
# What the tests of shared settings use.
# shellcheck source=test/cluster/lib/doctor.sh
. "$(dirname "$0")/lib/doctor.sh"

# has "NODE..." VARIABLE VALUE
has() {
    local i found
    for i in $1; do
        found=$(sql "$i" "SELECT @@GLOBAL.$2")
        [ "$found" = "$3" ] || { say "    node$i has $2=$found" && return 1; }
    done
}

# has_option "NODE..." REGEX: MariaDB 11 hands a period on in seconds, so the provider may show either form.
has_option() {
    local i
    for i in $1; do sql "$i" "SELECT @@wsrep_provider_options" | grep -qE "(^|; )$2(;|$)" || return 1; done
}

# listed CODE NAME STATE...: `set --list` exits with the code, and has these states for the setting, in the order of the nodes' names.
listed() {
    ctl_exits "$1" 1 set --list --json && ctl_json "[[n['state'] for n in sorted(s['nodes'], key=lambda n: n['node'])]
        for s in j['settings'] if s['name'] == '$2'] == ['$(IFS=, && echo "${*:3}")'.split(',')]"
}

lists_nothing() { ctl_exits 0 1 set --list --json && ctl_json 'j["settings"] == []'; }

# start_as_service NODE ARG...: with the options that the service's script adds, and without galera_recovery.
start_as_service() {
    local options
    mapfile -t options < <("$(ctl_program)" --no-defaults set --start-options "$(node_dir "$1")/data")
    rm -f "$(node_dir "$1")/started"
    node_start "$@" "${options[@]}"
}
restart_as_service() { node_stop "$1" && start_as_service "$1"; }
