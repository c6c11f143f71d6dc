#!/bin/bash
# Tests that the checks of test/cluster/lib.sh fail when their query fails or their log is missing. Needs no server.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/../cluster/lib.sh"
LS_WORK=$(mktemp -d)
trap 'rm -rf "$LS_WORK"' EXIT
mkdir "$LS_WORK/n1"
echo "first line" >"$(node_log 1)"
wrong=0

# gives FAULTS CHECK...: the check counts that many faults.
gives() {
    LS_FAULTS=0
    "${@:2}" >/dev/null 2>&1
    [ "$LS_FAULTS" = "$1" ] && return 0
    say "FAIL  $LS_FAULTS faults instead of $1: ${*:2}"
    wrong=1
}
absent() { ! "$@"; }

gives 1 expect "no command"
gives 0 expect_same "equal" a a
gives 1 expect_same "unequal" a b
gives 1 expect_same "both queries failed" "$(false)" "$(false)"
gives 1 expect_same "all four failed" "$(false) $(false)" "$(false) $(false)"
gives 0 expect_different "unequal" a b
gives 1 expect_different "the query failed" a "$(false)"
gives 0 expect_silent "silent" true
gives 1 expect_silent "failed" false
gives 1 expect_silent "printed" echo ERROR
gives 0 expect "all lines match" only_lines first "$(node_log 1)"
gives 1 expect "one does not" only_lines second "$(node_log 1)"
gives 1 expect "no file" only_lines first "$(node_log 2)"
gives 0 expect "present" log_says 1 FIRST
gives 0 expect "absent" absent log_says 1 second
gives 1 expect "no log" absent log_says 2 second
gives 1 expect "invalid pattern" absent log_says 1 "(second"
gives 1 expect "no mark" absent log_adds 1 second
gives 1 expect "no mark" came_back_by_ist 1
log_mark 1
gives 0 expect "before the mark" absent log_adds 1 first
log_forget 1
echo "second line" >"$(node_log 1)"
gives 1 expect "the mark of a log that was emptied" absent log_adds 1 second
gives 0 expect "a missing command is noted" absent no_such_command
[ -e "$LS_WORK/command-not-found" ] || { say "FAIL  a missing command went unnoticed" && wrong=1; }
exit "$wrong"
