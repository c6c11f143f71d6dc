# shellcheck shell=bash
# Kills lockstepctl alter, its node, or another node at each step of a method, under writers on all nodes. The same
# command then finishes the change, all nodes are Synced with one table, and no acknowledged write is lost.
# Source it after alter.sh. ALTER_VICTIMS chooses among "command own other".
# shellcheck disable=SC2154 # the keys of LS_PID are words, not variables

round=0

# next_change METHOD: sets `change`, and `changed` to what the definition has afterwards.
next_change() {
    round=$((round + 1))
    case $1 in
    instant) change="ALTER n SET DEFAULT $round" changed="DEFAULT $round," ;;
    online) change="ADD INDEX IF NOT EXISTS k$round (n), DROP INDEX IF EXISTS k$((round - 1))" changed="KEY .k$round. " ;;
    *) if ((round % 2)); then change="MODIFY n BIGINT NOT NULL" changed='n. bigint'; else change="MODIFY n INT NOT NULL" changed='n. int'; fi ;;
    esac
}

finishes() { ctl_exits 0 2 alter t.m "$change" "$@"; }

# survives METHOD VICTIM PATTERN COUNT
survives() {
    local options=() node code=0
    [ "$1" = instant ] || options=(--method="$1")
    next_change "$1"
    alter_until "$3" "$4" 1 t.m "$change" "${options[@]}" || return 1
    case $2 in
    command) alter_signal KILL ;;
    own) node=1 ;;
    other) node=3 ;;
    esac
    if [ -n "${node:-}" ]; then
        node_kill "$node" && cluster_wait_size 2 2 $((4 - node)) && alter_signal CONT || return 1
    fi
    wait_until 120 eval "! pid_alive ${LS_PID[alter]}" || return 1
    wait "${LS_PID[alter]}" 2>/dev/null || code=$?
    unset "LS_PID[alter]"
    say "    exit code $code"
    { [ "$code" = 0 ] || finishes "${options[@]}"; } && defined 2 t.m "$changed" && { [ -z "${node:-}" ] || node_start "$node"; } &&
        cluster_wait_size 3 1 2 3 && defined_alike t.m 1 2 3 && model_grows 1 2 3 && nothing_left 2
}

# at_each_step METHOD [PATTERN COUNT]...
at_each_step() {
    local method=$1 victim
    shift
    must cluster_start 3
    must model_start 600
    for (( ; $# > 0; )); do
        for victim in ${ALTER_VICTIMS:-command own other}; do
            say "  $victim, before statement $2 with '$1'"
            must survives "$method" "$victim" "$1" "$2"
        done
        shift 2
    done
    expect "no write is lost, and no row is back" model_holds
}

# at_each_plain_step METHOD: before the statement, and before its result is read on another node.
at_each_plain_step() { at_each_step "$1" 'FOR ALTER TABLE .t...m. ' 1 'FOR SHOW CREATE' 3; }
