# shellcheck shell=bash
# lockstepctl goes on under nohup, and cleans up when its terminal is closed, which sends SIGHUP twice.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/lib/alter.sh
. "$(dirname "$0")/lib/alter.sh"
test_begin
must cluster_start 1
must rows_table a 40

is_taken() { grep -qsE '^ShdPnd:\s0+$' "/proc/${LS_PID[alter]}/status"; }
# signal_twice FIRST SECOND
signal_twice() { alter_signal "$1" && wait_until 10 is_taken && alter_signal "$2"; }

ALTER_UNDER='nohup' must alter_slowly 1 t.a "MODIFY n BIGINT"
must signal_twice HUP HUP
expect "under nohup the command goes on" alter_ends 0
expect "and makes its change" defined 1 t.a 'n. bigint'

# stopped_by FIRST SECOND: the server is frozen meanwhile, so that the command is still there for the second signal.
stopped_by() {
    alter_slowly 1 t.a "MODIFY n INT" && kill -STOP "$(node_pid 1)" || return 1
    sleep 0.5
    signal_twice "$@"
    kill -CONT "$(node_pid 1)" && alter_ends 130
}
must rows_table a 1000
must sql 1 "ALTER TABLE t.a MODIFY n BIGINT"
for second in HUP TERM; do
    expect "SIGHUP and SIG$second stop the command" stopped_by HUP "$second"
    expect "which says how to go on" alter_says "The table is unchanged"
    must ctl_exits 0 1 alter t.a --cancel
done

expect "a second Ctrl-C ends it" stopped_by INT INT
expect "at once" eval '! alter_says "stopped altering"'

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
