# shellcheck shell=bash
# What the tests of unsafe statements share. They work in the database t.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/ctl.sh
. "$(dirname "$0")/ctl.sh"

run() { client "$1" --default-character-set=utf8mb4 --batch --skip-column-names t <<<"$2;"; }
is_equal() { ctl_exits 0 1 verify "t.$1"; }
differs() { ctl_exits 1 1 verify "t.$1" && ctl_said "table t.$1: "; }
definition() { run "$1" "SET wsrep_sync_wait = 15; SHOW CREATE TABLE $2"; }

# is_refused NODE STATEMENTS TEXT: error 1180 with this text. The answer stays in $LS_WORK/answer.
is_refused() {
    ! run "$1" "$2" >"$LS_WORK/answer" 2>&1 && grep -q "^ERROR 1180 .*no node has changed.*$3" "$LS_WORK/answer" && return 0
    cat "$LS_WORK/answer"
    return 1
}
