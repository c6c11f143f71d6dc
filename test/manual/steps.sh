# Follows a page of the manual on the hosts. README.md describes these functions.
PAGE='' HEADING='' USED=()

page() { "$LS_ROOT/test/manual/page.py" "$LS_ROOT/docs/$PAGE" "$HEADING" "$@"; }

section_end() {
    [ -z "$PAGE" ] || expect "every block of '$HEADING' was tested" page unused "${USED[@]}"
    PAGE='' USED=()
}

section() {
    section_end
    PAGE=$1 HEADING=$2
    say "  docs/$PAGE: $HEADING"
}

show_output() { tail -n 40 "$LS_WORK/output" | sed 's/^/    | /'; }

# typed I SCRIPT: runs it in /root, until a command fails. Its output goes to $LS_WORK/output.I.
typed() {
    local limit=(timeout --foreground "${STEP_TIMEOUT:-400}")
    if [ -n "${ANSWER:-}" ]; then
        on "$1" env -C /root NO_COLOR=1 SHELL=/bin/bash "${limit[@]}" script -qec "set -e; $2" /dev/null <<<"$ANSWER" | tr -d '\r'
        return "${PIPESTATUS[0]}"
    fi
    on "$1" env -C /root "${limit[@]}" bash -ec "$2" </dev/null
} >"$LS_WORK/output.$1" 2>&1

# exits_as_wanted HOSTS SCRIPT: on one host after the other, or with TOGETHER on all at once.
exits_as_wanted() {
    local i status wrong=0
    local -A jobs=()
    : >"$LS_WORK/output"
    for i in $1; do
        [ -z "${TOGETHER:-}" ] || { typed "$i" "$2" & jobs[$i]=$!; }
    done
    for i in $1; do
        if [ -n "${TOGETHER:-}" ]; then wait "${jobs[$i]}"; else typed "$i" "$2"; fi
        status=$?
        cat "$LS_WORK/output.$i" >>"$LS_WORK/output"
        [ "$status" = "${EXIT:-0}" ] || { say "    db$i: exit status $status" && wrong=1; }
        [ "$wrong" = 0 ] || [ -n "${TOGETHER:-}" ] || break
    done
    if [ "$wrong" = 1 ] || [ -n "${VERBOSE:-}" ]; then show_output; fi
    return $wrong
}

shell() {
    local before=$LS_FAULTS
    expect "db${1// /, db}: ${2//$'\n'/; }" exits_as_wanted "$1" "$2"
    [ "$LS_FAULTS" = "$before" ] || exit 1 # the later steps build on this one
}

# from_page VERB FRAGMENT: sets TEXT, with the reader's own values put in.
from_page() {
    USED+=("$2")
    TEXT=$(page "$1" "$2") || must false
    TEXT=$(sed -E "${EDIT:-}" <<<"$TEXT")
}

step() {
    from_page script "$2"
    shell "$1" "$TEXT"
}

output_matches() { "$LS_ROOT/test/manual/page.py" match "$1" <"$LS_WORK/output" || { show_output && false; }; }

prints() {
    from_page text "$1"
    expect "it prints what the page shows: $1" output_matches "$TEXT"
}

says() { expect "it says: $1" eval "output_has $(printf %q "$1") || { show_output && false; }"; }
never_says() { expect "it does not say: $1" eval "! output_has $(printf %q "$1") || { show_output && false; }"; }

append() {
    from_page text "$3"
    must on "$1" tee -a "$2" <<<"$TEXT" >/dev/null
}

untested() {
    USED+=("$1")
    say "  left out: $1 ($2)"
}

# all_synced I...: they are the cluster.
all_synced() {
    local i
    for i in "$@"; do
        until_true is_member_of "$i" $# || return 1
    done
}

# As wait_until, at a rate that leaves the processors to the hosts.
until_true() {
    local deadline=$((SECONDS + 180))
    until "$@"; do
        [ "$SECONDS" -lt "$deadline" ] || return 1
        sleep 1
    done
}

# sst_counts I...: how many SSTs by mariabackup each host has received, by its journal.
sst_counts() {
    local i
    for i in "$@"; do on "$i" journalctl --no-pager | grep -c 'Proceeding with SST'; done | xargs
}

server_pid() { on "$1" systemctl show --property MainPID --value mariadb; }

# borrow PAGE HEADING HOSTS FRAGMENT: a step of another section, to which this one links.
borrow() {
    local PAGE=$1 HEADING=$2 USED=()
    step "$3" "$4"
}

rolling_restart() { borrow operating/upgrade.md "Rolling restart" "$*" "lockstepctl restart"; }
