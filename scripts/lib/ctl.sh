# shellcheck shell=bash
# lockstepctl against the nodes of server.sh.

# The program that was built with the provider under test.
ctl_program() {
    local program
    program=$(dirname "$PROVIDER")/lockstepctl
    [ -x "$program" ] || program=$LS_ROOT/build/lockstepctl
    echo "$program"
}

# ctl I ARG...: through the socket of node I, as an account that the other nodes accept over TCP.
ctl() {
    local i=$1
    shift
    in_space "$i" "$(ctl_program)" --no-defaults --user=app --socket="$(node_dir "$i")/sock" "$@" </dev/null
}

# ctl_local I ARG...: a command that reads the node's option file, as on its own machine.
ctl_local() {
    in_space "$1" "$(ctl_program)" --defaults-file="$(node_dir "$1")/my.cnf" --user=root --socket="$(node_dir "$1")/sock" "${@:2}" </dev/null
}

# ctl_recover I ARG...: `recover` on a stopped node, whose option file may name the key of its write-set log.
ctl_recover() {
    in_space "$1" "$(ctl_program)" --defaults-file="$(node_dir "$1")/my.cnf" --user=app --socket="$(node_dir "$1")/sock" \
        recover --datadir="$(node_dir "$1")/data" "${@:2}" </dev/null
}
