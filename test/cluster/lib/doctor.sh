# shellcheck shell=bash
# What the tests of `lockstepctl doctor` share.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"

# examine I ARG...: runs doctor with --json. It may find something or nothing.
examine() {
    ctl "$1" doctor --json "${@:2}" >"$LS_WORK/ctl.out" 2>"$LS_WORK/ctl.err"
    [ $? -le 1 ] || { ctl_show && return 1; }
}

# finding CHECK SEVERITY NODES TEXT: the last run has this finding, for exactly these nodes, with TEXT and a fix.
finding() {
    ctl_json "any((f['check'], f['severity'], sorted(f['nodes'])) == ('$1', '$2', '$3'.split())
        and '''$4 '''[:-1] in f['problem'] and f['fix'] for f in j['findings'])"
}

# no_finding CHECK...
no_finding() { ctl_json "not any(f['check'] in '$*'.split() for f in j['findings'])"; }

# ---- following a fix ----

# How the functions below run doctor. A test may replace it.
consult() { examine 1; }

# fixes CHECK PROBLEM: the last run's fixes for the findings of this check that have the text PROBLEM.
fixes() {
    python3 -S -c 'import json, sys
for f in json.load(open(sys.argv[1]))["findings"]:
    if f["check"] == sys.argv[2] and sys.argv[3] in f["problem"]: print(f["fix"])' "$LS_WORK/ctl.out" "$1" "$2"
}
is_advised() { fixes "$1" "$2" | grep -F -- "$3" >/dev/null; }
gets_advised() { consult && { is_advised "$@" || ! ctl_show; }; }
is_cured() { is_silent fixes "$1" "$2"; }
gets_cured() { consult && is_cured "$@"; }

# advised CHECK PROBLEM FIX: doctor has this finding, and its fix has the text FIX. The test does what that says, and calls `cured`.
LS_ADVISED=()
advised() {
    expect "$1${2:+ ($2)}: $3" eventually gets_advised "$@"
    LS_ADVISED+=("$1" "$2")
}

# cured: the findings that were advised since the last call are gone.
cured() {
    local at
    for ((at = 0; at < ${#LS_ADVISED[@]}; at += 2)); do
        expect "  cured: ${LS_ADVISED[*]:at:2}" eventually gets_cured "${LS_ADVISED[@]:at:2}"
    done
    LS_ADVISED=()
}

# follow CHECK PROBLEM FIX COMMAND...: both, around a command.
follow() {
    advised "${@:1:3}"
    must "${@:4}"
    cured
}

# as_printed CHECK PROBLEM NODE...: runs the fix "Set NAME=VALUE" on these nodes, and puts it in their option files.
as_printed() {
    local setting i
    advised "$1" "$2" "Set "
    setting=$(fixes "$1" "$2" | sed -En '1s/^Set ([a-z_]+=[A-Za-z0-9]+).*/\1/p')
    for i in "${@:3}"; do
        configure "$i" "$setting"
        is_advised "$1" "$2" restart || must sql "$i" "SET GLOBAL $setting"
    done
}

# configure NODE LINE..., add_options NODE OPTIONS, remove_option NODE NAME: edit its option file.
configure() { printf '%s\n' "[mysqld]" "${@:2}" >>"$(node_dir "$1")/my.cnf"; }
add_options() { sed -i -E "/^wsrep-provider-options/s|;?\"\$|;$2\"|" "$(node_dir "$1")/my.cnf"; }
remove_option() { sed -i -E "/^wsrep-provider-options/s|;$2=[^;\"]*||g" "$(node_dir "$1")/my.cnf"; }
restart_node() { node_stop "$1" && node_start "$@"; }

# examine_files I: like examine, with the node's option file.
examine_files() {
    in_space "$1" "$(ctl_program)" --defaults-file="$(node_dir "$1")/my.cnf" --user app --socket "$(node_dir "$1")/sock" doctor --json \
        >"$LS_WORK/ctl.out" 2>"$LS_WORK/ctl.err"
    [ $? -le 1 ] || { ctl_show && return 1; }
}

# stay_equal NODE...: each takes a write to t.k, and verify finds no difference.
stay_equal() {
    local i
    for i in "$@"; do sql "$i" "SET wsrep_sync_wait = 15; INSERT INTO t.k VALUES (UUID())" || return 1; done
    tables_equal "$*" t.k && ctl_exits 0 "$1" verify
}
