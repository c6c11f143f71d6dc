# shellcheck shell=bash
# What the tests of `lockstepctl scrub` and `repair` share.
# shellcheck source=test/cluster/lib/verify.sh
. "$(dirname "$0")/lib/verify.sh"

# scrub_start NODE ARG...: the daemon beside that node. Its output is in $LS_WORK/scrubNODE.log.
scrub_start() {
    local i=$1
    shift
    setsid "$(ctl_program)" --no-defaults --user=app --socket="$(node_dir "$i")/sock" scrub --connect-timeout=60s \
        --max-pause=30s "$@" </dev/null >>"$LS_WORK/scrub$i.log" 2>&1 9>&- &
    LS_PID[scrub$i]=$!
    disown $!
}

# scrub_stop NODE [SIGNAL]
scrub_stop() {
    kill "-${2:-TERM}" "${LS_PID[scrub$1]}"
    wait_until 60 eval "! pid_alive ${LS_PID[scrub$1]}" || return 1
    unset "LS_PID[scrub$1]"
}

# status_has EXPRESSION: over the JSON of `status` on node1 (j), the scrub's state (s) and the names that differ (d).
status_has() {
    ctl 1 status --json >"$LS_WORK/ctl.out" 2>"$LS_WORK/ctl.err"
    ctl_json "(lambda s, d: $1)(j['jobs'].get('scrub', {}),
        sorted(o.get('name', o['db']) for o in j['jobs'].get('differences', {}).get('objects', [])))"
}

# is_known NAME: the cluster shows that difference, and is not healthy.
is_known() { eventually status_has "'$1' in d and not j['healthy']"; }

# repairs CODE ARG...: repair through node1 exits with it. The old rows are in $LS_WORK/saved.sql.
repairs() {
    rm -f "$LS_WORK/saved.sql"
    ctl_exits "$1" 1 repair --yes --max-pause=30s --connect-timeout=60s --save "$LS_WORK/saved.sql" "${@:2}"
}

# repair_stops_before PATTERN COUNT ARG...: the same in the background, frozen before it sends that statement.
repair_stops_before() {
    [ -e "$LS_WORK/stop_before.so" ] || gcc -shared -fPIC -o "$LS_WORK/stop_before.so" "$LS_ROOT/test/cluster/shims/stop_before.c"
    rm -f "$LS_WORK/saved.sql"
    LD_PRELOAD=$(tool_preload "$LS_WORK/stop_before.so") STOP_BEFORE=$1 STOP_COUNT=$2 setsid "$(ctl_program)" --no-defaults \
        --user=app --socket="$(node_dir 1)/sock" repair --yes --max-pause=30s --connect-timeout=60s \
        --save "$LS_WORK/saved.sql" "${@:3}" </dev/null >"$LS_WORK/ctl.out" 2>"$LS_WORK/ctl.err" 9>&- &
    LS_PID[repair]=$!
    wait_until 120 grep -qs '^State:.T' "/proc/${LS_PID[repair]}/status" || { ctl_show && return 1; }
}

# repair_ends CODE [SIGNAL]: lets that one go on, and it exits with the code.
repair_ends() {
    local code=0
    kill "-${2:-CONT}" "${LS_PID[repair]}"
    wait "${LS_PID[repair]}" 2>/dev/null || code=$?
    unset "LS_PID[repair]"
    [ "$code" = "$1" ] || { say "    exit code $code, not $1:" && ctl_show && return 1; }
}

# follows CODE WORDS [ARG...]: runs the repair that the last one has advised after these words.
follows() {
    local advice
    advice=$(sed -n "s/.*$2 'lockstepctl repair \([^']*\)'.*/\1/p" "$LS_WORK/ctl.out" "$LS_WORK/ctl.err" | head -n 1)
    [ -n "$advice" ] || { ctl_show && return 1; }
    eval "repairs $1 $advice" '"${@:3}"'
}
