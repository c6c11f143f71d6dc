# shellcheck shell=bash
# lockstepctl goes on under nohup, and cleans up when its terminal is closed, which sends SIGHUP twice.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/ctl.sh
. "$(dirname "$0")/ctl.sh"
# shellcheck source=test/cluster/alter.sh
. "$(dirname "$0")/alter.sh"
test_begin
must cluster_start 1
must rows_table a 3
session_open reader 1

is_taken() { grep -qsE '^ShdPnd:\s0+$' "/proc/${LS_PID[alter]}/status"; }
# signal_twice FIRST SECOND
signal_twice() { alter_signal "$1" && wait_until 10 is_taken && alter_signal "$2"; }
# hold_open CHANGE: the fence stands until the session `reader` commits.
hold_open() {
    session reader "BEGIN; SELECT COUNT(*) FROM t.a" >/dev/null && alter_launch 1 t.a "$1" &&
        wait_until 60 alter_says "keeps the table open" && wait_until 60 is_waiting
}
is_waiting() { [ "$(sql 1 "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE INFO LIKE 'ALTER TABLE%' AND TIME_MS < 700")" = 1 ]; }

ALTER_UNDER='nohup' must hold_open "MODIFY n FLOAT"
must signal_twice HUP HUP
must session reader COMMIT
expect "under nohup the command goes on" alter_ends 0
expect "and makes its change" defined 1 t.a 'n. float'

for second in HUP TERM; do
    must hold_open "MODIFY n DOUBLE"
    must signal_twice HUP "$second"
    expect "SIGHUP and SIG$second stop the command" alter_ends 130
    expect "which has ended the change itself" alter_says "The table is unchanged"
    must session reader COMMIT
    expect "and leaves no fence" sql 1 "UPDATE t.a SET n = n + 1"
done

must hold_open "MODIFY n DOUBLE"
must signal_twice INT INT
expect "a second Ctrl-C ends it" alter_ends 130
expect "at once" eval '! alter_says "stopped altering"'
must session reader COMMIT
expect "the cluster lifts that fence" wait_until 60 sql 1 "UPDATE t.a SET n = n + 1"

: >"$LS_WORK/alter.out"
setsid nohup "$(ctl_program)" --no-defaults --user=app --socket="$(node_dir 1)/sock" status --watch --json \
    </dev/null >"$LS_WORK/alter.out" 2>"$LS_WORK/alter.err" 9>&- &
LS_PID[alter]=$!
has_printed() { [ "$(wc -l <"$LS_WORK/alter.out")" -ge "$1" ]; }
must wait_until 60 has_printed 1
must signal_twice HUP HUP
expect "another command goes on under nohup too" wait_until 30 has_printed $(($(wc -l <"$LS_WORK/alter.out") + 2))
alter_signal KILL
must alter_ends 137
