# shellcheck shell=bash
# What the tests of `lockstepctl doctor` share.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/ctl.sh
. "$(dirname "$0")/ctl.sh"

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
