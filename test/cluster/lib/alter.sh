# shellcheck shell=bash
# What the tests of lockstepctl alter share. Source it after lib.sh and ctl.sh. All tables are in the database t.
# shellcheck disable=SC2154 # the keys of LS_PID are words, not variables

# ask NODE STATEMENT: after everything that is committed; one line, with blanks between rows and columns.
ask() { client "$1" --default-character-set=utf8mb4 -BNe "SET SESSION wsrep_sync_wait=15; $2" | tr '\t\n' '  ' | sed 's/ $//'; }
defined() { ask "$1" "SHOW CREATE TABLE $2" | grep -qE -- "$3"; }

# rows_table NAME ROWS: (id, n, s) = (1, 1, 's1'), (2, 2, 's2') and so on.
rows_table() {
    sql 1 "CREATE DATABASE IF NOT EXISTS t; CREATE OR REPLACE TABLE t.$1 (id INT PRIMARY KEY, n INT NOT NULL, s VARCHAR(40));
        INSERT INTO t.$1 SELECT seq, seq, CONCAT('s', seq) FROM t.seq_1_to_$2"
}

# our_tables NODE SUFFIX: the names of the command's tables that end so.
our_tables() {
    ask "$1" "SELECT TABLE_NAME FROM information_schema.TABLES WHERE TABLE_SCHEMA = 't' AND TABLE_NAME LIKE '\\_lockstep%$2'"
}

# nothing_left [NODE]
nothing_left() {
    local left
    left=$(our_tables "${1:-1}" "")$(ask "${1:-1}" "SELECT TRIGGER_NAME FROM information_schema.TRIGGERS
        WHERE TRIGGER_SCHEMA = 't' AND TRIGGER_NAME LIKE '\\_lockstep%'")
    [ -z "$left" ] || say "    left: $left"
    [ -z "$left" ] && node_is_synced "${1:-1}"
}

shadow_rows() { ask "$1" "SELECT COUNT(*) FROM t.$(our_tables "$1" _new)" 2>/dev/null; }
# is_copying NODE: the triggers are complete, and some rows are copied.
is_copying() {
    [ "$(ask "$1" "SELECT phase FROM t.$(our_tables "$1" _job) WHERE id = 1" 2>/dev/null)" = copy ] && [ "$(shadow_rows "$1")" -gt 0 ]
}

# alter_launch NODE ARG...: in the background. One at a time; ALTER_USER is its account, and ALTER_UNDER
# a program that runs it.
alter_launch() {
    local node=$1
    shift
    : >"$LS_WORK/alter.out" # or a check could read the last run's
    : >"$LS_WORK/alter.err"
    ${LS_SPACE[$node]:+nsenter "--net=/run/netns/${LS_SPACE[$node]}"} setsid env --default-signal=INT,HUP \
        ${STOP_BEFORE:+LD_PRELOAD="$(tool_preload "$LS_WORK/stop_before.so")"} ${ALTER_UNDER:+"$ALTER_UNDER"} "$(ctl_program)" \
        --no-defaults --user="${ALTER_USER:-app}" --socket="$(node_dir "$node")/sock" \
        alter "$@" </dev/null >"$LS_WORK/alter.out" 2>"$LS_WORK/alter.err" 9>&- &
    LS_PID[alter]=$!
}

# alter_slowly NODE TABLE CHANGE: returns once it copies, at a pace that takes minutes for a thousand rows.
alter_slowly() { alter_launch "$@" --chunk-rows=1 --pause=200ms && wait_until 60 is_copying "$1"; }

# alter_until PATTERN COUNT NODE ARG...: returns once it has stopped before that statement (stop_before.c).
alter_until() {
    [ -e "$LS_WORK/stop_before.so" ] || gcc -shared -fPIC -o "$LS_WORK/stop_before.so" "$LS_ROOT/test/cluster/shims/stop_before.c" || return 1
    STOP_BEFORE=$1 STOP_COUNT=$2 alter_launch "${@:3}"
    wait_until 120 eval "alter_is_stopped || ! pid_alive ${LS_PID[alter]}"
    alter_is_stopped || { cat "$LS_WORK/alter.out" "$LS_WORK/alter.err" && return 1; }
}
alter_is_stopped() { grep -qs '^State:.T' "/proc/${LS_PID[alter]}/status"; }

alter_signal() { kill "-$1" "${LS_PID[alter]}"; }
alter_says() { grep -qE -- "$1" "$LS_WORK/alter.out" "$LS_WORK/alter.err"; }

# alter_ends CODE: waits for it. Its output is then that of ctl_said.
alter_ends() {
    local pid=${LS_PID[alter]} code=0
    wait_until 120 eval "! pid_alive $pid" || kill -KILL "$pid"
    wait "$pid" 2>/dev/null || code=$?
    unset "LS_PID[alter]"
    cp "$LS_WORK/alter.out" "$LS_WORK/ctl.out" && cp "$LS_WORK/alter.err" "$LS_WORK/ctl.err"
    [ "$code" = "$1" ] && return 0
    say "    exit code $code, not $1:"
    ctl_show
    return 1
}

# load_launch NAME PROGRAM ARG...: writers on the nodes 1 to 3.
load_launch() {
    setsid /usr/bin/python3 "$LS_ROOT/test/cluster/$2" "$LS_WORK/$1.commits" "${@:3}" "$LS_WORK"/n{1,2,3}/sock \
        >"$LS_WORK/$1.out" 2>&1 9>&- &
    LS_PID[$1]=$!
    wait_until 120 test -s "$LS_WORK/$1.commits"
}

# load_holds NAME: ends the writers; every node has exactly the rows that they were told it has.
load_holds() {
    local code=0
    kill -TERM "${LS_PID[$1]}"
    wait "${LS_PID[$1]}" || code=$?
    unset "LS_PID[$1]"
    sed 's/^/    /' "$LS_WORK/$1.out"
    return $code
}

# model_start ROWS: makes t.m, and writes to it (alter_load.py).
model_start() { rows_table m "$1" && load_launch model programs/alter_load.py "$1" && model_grows 1 2 3; }
model_holds() { load_holds model; }

# family_start: makes t.customer and its relatives, and writes to them (alter_family.py).
family_start() { load_launch family programs/alter_family.py; }
family_reaches() { [ "$(<"$LS_WORK/family.commits")" -ge "$1" ]; }
family_grows() { wait_until 60 family_reaches $(($(<"$LS_WORK/family.commits") + 3)); }

commits_of() { cut -d ' ' -f "$1" "$LS_WORK/model.commits"; }
commits_reach() { [ "$(commits_of "$1")" -ge "$2" ]; }

# model_grows NODE...: their writers commit.
model_grows() {
    local i
    for i in "$@"; do
        wait_until 60 commits_reach "$i" $(($(commits_of "$i") + 10)) || { cat "$LS_WORK/model.out" && return 1; }
    done
}

# defined_alike TABLE NODE...
defined_alike() {
    local i
    for i in "${@:3}"; do
        values_are '=' "$(definition "$2" "$1")" "$(definition "$i" "$1")" || return 1
    done
}
definition() { ask "$1" "SHOW CREATE TABLE $2" | sed 's/ AUTO_INCREMENT=[0-9]*//'; }
