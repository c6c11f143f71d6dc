# shellcheck shell=bash
# A machine vanishes or freezes during a fenced change, and closes no connection. The fence goes all the same, lockstepctl alter
# ends, and the node returns by IST.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/ctl.sh
. "$(dirname "$0")/ctl.sh"
# shellcheck source=test/cluster/alter.sh
. "$(dirname "$0")/alter.sh"
test_begin
must spaces_make 3
must cluster_start 3
must rows_table a 100

# hold_open CHANGE REGEX NODE: two nodes have such a definition; this one cannot until its session `reader` commits.
hold_open() {
    local i
    session_open reader "$3"
    session reader "BEGIN; SELECT COUNT(*) FROM t.a" >/dev/null && alter_launch 1 t.a "$1" &&
        wait_until 60 alter_says "keeps the table open" || return 1
    for i in 1 2 3; do [ "$i" = "$3" ] || wait_until 60 defined "$i" t.a "$2" || return 1; done
    wait_until 60 is_waiting "$3"
}
is_waiting() { [ "$(sql "$1" "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE INFO LIKE 'ALTER TABLE%' AND TIME_MS < 1000")" = 1 ]; }
takes_writes() { sql 2 "UPDATE t.a SET s = UUID()" 2>/dev/null; }
# is_back NODE REGEX
is_back() {
    cluster_wait_size 3 1 2 3 && node_wait "$1" && came_back_by_ist "$1" && wait_until 60 no_change_open 1 2 3 && defined "$1" t.a "$2" &&
        defined_alike t.a 1 2 3 && tables_equal "1 2 3" t.a
}

log_mark 1
must hold_open "MODIFY n FLOAT" 'n. float' 1
must alter_signal STOP
must space_cut 1
expect "the command's machine vanishes, and the fence goes" wait_until 90 takes_writes
must alter_signal KILL
must alter_ends 137
session_close reader
must space_mend 1
expect "its node returns with the change" is_back 1 'n. float'

log_mark 3
must hold_open "MODIFY n DOUBLE" 'n. double' 3
must space_cut 3
session_close reader
expect "another machine vanishes, and the command ends" alter_ends 0
expect "as does the fence" takes_writes
must space_mend 3
expect "that node returns with the change" is_back 3 'n. double'

log_mark 3
must hold_open "MODIFY n VARCHAR(30)" 'n. varchar' 3
must kill -STOP "$(node_pid 3)"
expect "a server freezes, and the command ends" alter_ends 0
expect "as does the fence" takes_writes
must kill -CONT "$(node_pid 3)"
session_close reader
expect "that node returns with the change" is_back 3 'n. varchar'

must hold_open "MODIFY n CHAR(30)" 'n. char' 3
must space_cut 1
expect "a command that reaches no node with quorum gives up" alter_ends 3
expect "and says what follows" ctl_said "The cluster ends the change by itself"
expect "which it does" wait_until 90 takes_writes
session_close reader
