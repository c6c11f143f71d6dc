# shellcheck shell=bash
# lockstepctl repeats a login that ends with a deadlock error, but not for ever.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
test_begin
must cluster_start 1

# status_after COUNT: lockstepctl status, through a relay that fails so many statements.
status_after() {
    local relay rc
    python3 commands/deadlock_relay.py "$LS_WORK/relay$1" "$(node_dir 1)/sock" "$1" &
    relay=$!
    wait_until 30 test -S "$LS_WORK/relay$1" &&
        "$(ctl_program)" --no-defaults --user=app --skip-ssl status --node "$LS_WORK/relay$1"
    rc=$?
    kill "$relay"
    return "$rc"
}
expect "two deadlock errors go unnoticed" exits_with 0 status_after 2
expect "and the node is shown" ctl_said Synced
expect "a login that always fails is given up" exits_with 3 status_after 1000
expect "with the server's error" ctl_said "Deadlock found"
