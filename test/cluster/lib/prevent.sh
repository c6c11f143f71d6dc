# shellcheck shell=bash
# What the tests of unsafe statements share. They work in the database t.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"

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

# crossed TABLE DEFINITION ROWS ROWS: a table of which node1 has stored the first rows before the second, and node2 after.
# It needs the session `first` on node1.
crossed() {
    run 1 "CREATE TABLE $1 $2" && is_silent session first "SET NAMES utf8mb4; BEGIN; INSERT INTO t.$1 VALUES $3" &&
        run 1 "INSERT INTO $1 VALUES $4" && run 2 "SET wsrep_sync_wait = 1; DO (SELECT COUNT(*) FROM $1)" &&
        is_silent session first COMMIT
}
# counted TABLE: ten rows with AUTO_INCREMENT ids, whose counter is far ahead on node1 only.
counted() {
    run 1 "CREATE TABLE $1 (id INT AUTO_INCREMENT PRIMARY KEY, n INT); INSERT INTO $1 (n) SELECT seq % 3 FROM seq_1_to_10;
        BEGIN; INSERT INTO $1 VALUES (500, 0); ROLLBACK"
}
