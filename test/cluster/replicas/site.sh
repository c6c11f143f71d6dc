# shellcheck shell=bash
# What the tests of two sites share. FIRST and STANDBY list the nodes of the sites `default` and `b`.
# shellcheck source=test/cluster/lib/start.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib/start.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib/ctl.sh"

: "${FIRST:=1 2 3}" "${STANDBY:=4 5 6}"
ALL="$FIRST $STANDBY"

# sites_prepare, sites_launch: the first site does not list the standby, as after `lockstepctl join`.
# shellcheck disable=SC2086 # lists of nodes
sites_prepare() {
    local i
    with_plugin && cluster_prepare "$(wc -w <<<"$ALL")" || return 1
    for i in $FIRST; do lists "$i" $FIRST; done
    for i in $STANDBY; do NODE_OPTIONS="${NODE_OPTIONS:+$NODE_OPTIONS;}node.role=replica;node.site=b" node_configure "$i"; done
}
sites_launch() { START_TIMEOUT=180 cluster_launch && keys_table 1 t.k && roles_become "$FIRST" "$STANDBY"; }

role_of() { status "$1" lockstep_role 2>/dev/null; }

# roles_are VOTERS REPLICAS: those nodes are Synced in one primary component, and only the first have votes.
roles_are() {
    local i
    for i in $1; do
        node_is_synced "$i" && [ "$(role_of "$i")" = voter ] || return 1
        [ "$(status "$i" wsrep_cluster_weight)" = "$((${EXTRA_VOTES:-0} + $(wc -w <<<"$1")))" ] || return 1
    done
    for i in $2; do node_is_synced "$i" && [ "$(role_of "$i")" = replica ] || return 1; done
}
roles_become() {
    wait_until 120 roles_are "$1" "$2" && return 0
    local i
    for i in $1 $2; do say "    node$i: $(role_of "$i"); $(status "$i" lockstep_members 2>&1)"; done
    return 1
}

# writers_start NAME NODE...: as load_start, on all of them, whichever takes writes.
writers_start() {
    local name=$1 sockets=() i
    for i in "${@:2}"; do sockets+=("$(node_dir "$i")/sock"); done
    : >"$LS_WORK/load.$name"
    setsid "$LS_ROOT/test/cluster/replicas/site_load.py" run "$LS_WORK/load.$name" "$name" "${sockets[@]}" 9>&- &
    LS_PID[load_$name]=$!
    disown $!
    load_grows "$name"
}
writers_stop() {
    server_end_session "${LS_PID[load_$1]}"
    unset "LS_PID[load_$1]"
}
writers_gap() { "$LS_ROOT/test/cluster/replicas/site_load.py" gap "$LS_WORK/load.$1"; }

is_pending() { [ -n "$(status "$1" lockstep_switching_to)" ]; }
has_proposed() { log_adds "$1" "Switchover: moving the votes"; }

# half_switch NODE SITE: the link fails between the site's answer and the leader's entry, so only the leader's site has
# that. The entry is told by its size, which needs socket.compression=no, and a pause of the writers `a`.
half_switch() {
    local leader i targets=$FIRST
    [ "$2" = default ] || targets=$STANDBY
    leader=$(status "$1" lockstep_leader | tr -dc 0-9)
    log_mark "$leader"
    kill -STOP "${LS_PID[load_a]}"
    for _ in 1 2 3; do
        sleep 1
        for i in $targets; do space_filter "$i" ip length gt 500 drop; done
        sql "$leader" "SET GLOBAL wsrep_provider_options='cluster.site=$2'" 2>/dev/null
        # shellcheck disable=SC2086 # a list of nodes
        has_proposed "$leader" && spaces_split $STANDBY
        for i in $targets; do space_heal "$i"; done
        has_proposed "$leader" && break
        roles_become "" "$targets"
    done
    kill -CONT "${LS_PID[load_a]}"
    is_pending "$leader"
}

keys_on() { sql "$1" "SET SESSION wsrep_sync_wait=15; SELECT k FROM t.k" | sort; }

# nothing_invented NAME NODE: the node has no row that a client was told had failed.
nothing_invented() { ! comm -12 <(sort "$LS_WORK/load.$1.refused") <(keys_on "$2") | sed 's/$/ was refused/' | grep .; }

takes_no_write() { node_alive "$1" && ! sql "$1" "INSERT INTO t.k VALUES ('unwanted $1')" 2>/dev/null; }

# own_commits NODE: runs the command in its last refusal, and prints the keys that it shows.
own_commits() {
    local options
    options=$(sed -n "s/.*read them with 'lockstepctl log \([^']*\)'.*/\1/p" "$(node_log "$1")" | tail -n 1)
    # shellcheck disable=SC2086 # words
    [ -n "$options" ] && in_space "$1" "$(ctl_program)" --defaults-file="$(node_dir "$1")/my.cnf" --user=app \
        --socket="$(node_dir "$1")/sock" log $options </dev/null | grep -oE "\b[a-z]+-[0-9]+\b" | sort -u
}

refuses_to_join() { log_adds "$1" "Not joining the site that has taken over"; }

# discard_and_join NODE: restarts it with the name from its refusal.
discard_and_join() {
    node_kill "$1"
    START_TIMEOUT=180 node_start "$1" "$(with_option "$1" "$(named_discard "$1")")"
}
