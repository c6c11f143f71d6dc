# shellcheck shell=bash
# Expectations about lockstepctl. Source it after lib.sh.

ctl_show() { sed 's/^/    | /' "$LS_WORK/ctl.out" "$LS_WORK/ctl.err"; }

# exits_with CODE COMMAND...: keeps the output in $LS_WORK/ctl.out and ctl.err, and shows it if the code is another.
exits_with() {
    local wanted=$1 code=0
    shift
    "$@" >"$LS_WORK/ctl.out" 2>"$LS_WORK/ctl.err" || code=$?
    [ "$code" = "$wanted" ] && return 0
    say "    exit code $code, not $wanted:"
    ctl_show
    return 1
}

# ctl_exits CODE I ARG...: the same for `ctl I ARG...`.
ctl_exits() { exits_with "$1" ctl "${@:2}"; }

# ctl_said REGEX: the last command printed such a line, on either stream.
ctl_said() {
    grep -qE -- "$1" "$LS_WORK/ctl.out" "$LS_WORK/ctl.err" && return 0
    ctl_show
    return 1
}

# ctl_json EXPRESSION: the last command printed JSON, and this Python expression over it (j) is true.
ctl_json() {
    python3 -c 'import json, sys; j = json.load(open(sys.argv[1])); sys.exit(not eval("(" + sys.argv[2] + ")"))' \
        "$LS_WORK/ctl.out" "$1" && return 0
    ctl_show
    return 1
}

# eventually COMMAND...: for what a busy machine may delay. Shows the output of the last attempt only.
eventually() { wait_until 60 "$@" >/dev/null 2>&1 || "$@"; }

# replay_on NODE: runs the output of mariadb-binlog there, as the help of `log export` says.
replay_on() {
    local filter=cat
    if [ "$(sql "$1" "SELECT @@wsrep_gtid_mode")" = 1 ]; then
        filter=$("$(ctl_program)" --no-defaults log export --help | tr -s ' \n' ' ' | grep -o "grep -[a-zE]* '[^']*'") || return 1
    fi
    eval "$filter" | client "$1" --binary-mode
}
