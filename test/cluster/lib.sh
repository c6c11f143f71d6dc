# What the cluster tests share. Each test is a program of its own: it sources this, starts what it
# needs, and says what it expects with `expect`. It ends 0 when every expectation was met.
set -u
. "$(dirname "${BASH_SOURCE[0]}")/../../scripts/lib/cluster.sh"
. "$LS_ROOT/test/cluster/lib/production.sh"

# A sanitizer's own exit code is 1, which a test could take for a refusal.
export ASAN_OPTIONS=abort_on_error=1 UBSAN_OPTIONS=abort_on_error=1

LS_FAULTS=0
LS_MET=0
LS_NOW="the start"
LS_UNREAD= # a log that could not be searched in the current expectation

# expect DESCRIPTION COMMAND...: the command succeeds, and not because a log was unreadable (as `! log_says` would).
expect() {
    local text=$1
    shift
    LS_NOW=$text
    LS_UNREAD=
    if [ $# -gt 0 ] && "$@" && [ -z "$LS_UNREAD" ]; then
        LS_MET=$((LS_MET + 1))
        say "  ok: $text"
    else
        LS_FAULTS=$((LS_FAULTS + 1))
        say "  NOT OK: $text${LS_UNREAD:+ (cannot search $LS_UNREAD)}"
    fi
}

# A query that fails prints nothing, so an empty value is neither equal to nor different from anything.
is_value() { [[ $1 = *[![:space:]]* ]]; }
values_are() {
    is_value "$2" && is_value "$3" && test "$2" "$1" "$3" && return 0
    say "    wanted: '$2' $1 '$3'"
    is_value "$2" || say "    an empty value proves nothing; expect_silent checks that a command prints nothing"
    return 1
}

# expect_same DESCRIPTION WANTED FOUND, expect_different DESCRIPTION BEFORE FOUND: neither value is empty.
expect_same() { expect "$1" values_are = "$2" "$3"; }
expect_different() { expect "$1" values_are != "$2" "$3"; }

is_silent() {
    local out status=0
    out=$("$@" 2>&1) || status=$?
    [ "$status" = 0 ] && [ -z "$out" ] && return 0
    say "    exit status $status, output: $out"
    return 1
}

# expect_silent DESCRIPTION COMMAND...: the command succeeds and prints nothing. It runs in a subshell.
expect_silent() { expect "$1" is_silent "${@:2}"; }

# only_lines REGEX FILE: the file is readable and every line matches. Shows the lines that do not.
only_lines() {
    grep -vE -- "$1" "$2" | sort | uniq -c | head -n 5
    [ "${PIPESTATUS[0]}" = 1 ]
}

# A missing command fails the test even where its status is negated or ignored. Bash runs this in a subshell.
command_not_found_handle() {
    warn "  NOT OK: command not found: $1"
    [ -z "$LS_WORK" ] || : >"$LS_WORK/command-not-found"
    return 127
}

# must COMMAND...: what the rest of the test cannot do without.
must() {
    LS_NOW=$*
    "$@" && return 0
    say "  NOT OK: '$*' failed, so the test stops here"
    stalled
    LS_FAULTS=$((LS_FAULTS + 1))
    exit 1
}

# crash_count I: a server that has crashed is a fault of its test, and is shown.
crash_count() {
    local dir=$LS_WORK/n$1
    grep -qE 'signal 6|signal 11|got signal|AddressSanitizer|runtime error:|ThreadSanitizer' \
        "$dir/error.log" "$dir/output" 2>/dev/null || return 0
    say "  NOT OK: node$1 crashed:"
    grep -hE 'signal [0-9]+|Sanitizer|runtime error:|LS_ASSERT|Assertion' "$dir/error.log" "$dir/output" 2>/dev/null |
        tail -n 5 | sed 's/^/    /'
    node_backtrace "$1" | head -n 60 | sed 's/^/    /'
    LS_FAULTS=$((LS_FAULTS + 1))
}

# log_forget I: what its error log says from now on is new; a crash that it tells of is not forgotten.
log_forget() {
    crash_count "$1"
    : >"$(node_log "$1")"
    : >"$(node_dir "$1")/output"
    [ -z "${LS_MARK[$1]:-}" ] || LS_MARK[$1]=0
}

# The shell's last act: what the servers say of themselves, then the verdict.
test_end() {
    local rc=$? i
    if [ "$rc" = 0 ] && [ "$LS_MET" -gt 0 ] && production_exists; then
        expect "the profile's schema is sound and equal on the Synced nodes" production_holds
    fi
    for i in 1 2 3 4 5 6; do
        crash_count "$i"
    done
    [ ! -e "$LS_WORK/command-not-found" ] || LS_FAULTS=$((LS_FAULTS + 1))
    if grep -hE 'Sanitizer|runtime error:|Assertion' "$LS_WORK"/health*.log 2>/dev/null | head -n 5 | grep .; then
        say "  NOT OK: a health daemon crashed"
        LS_FAULTS=$((LS_FAULTS + 1))
    fi
    if [ "$LS_FAULTS" -gt 0 ] && [ -n "${LS_LOGS:-}" ]; then
        for i in 1 2 3 4 5 6; do
            [ -d "$LS_WORK/n$i" ] || continue
            mkdir -p "$LS_LOGS" && cp "$LS_WORK/n$i/error.log" "$LS_LOGS/node$i.log"
            cp "$LS_WORK/n$i/recover.log" "$LS_LOGS/node$i.recover.log" 2>/dev/null
            cp "$LS_WORK/n$i/data/lockstep-recovery.log" "$LS_LOGS/node$i.own-recovery.log" 2>/dev/null
        done
        say "  the error logs are in $LS_LOGS"
    fi
    work_end
    say "  $LS_MET expectations met, $LS_FAULTS not"
    [ "$LS_FAULTS" = 0 ] && [ "$LS_MET" -gt 0 ] && [ "$rc" = 0 ] || exit 1
    exit 0
}

# A test that hangs says where (`run` sends TERM).
test_stopped() {
    say "  NOT OK: stopped in '$LS_NOW'"
    LS_FAULTS=$((LS_FAULTS + 1))
    stalled
    exit 1
}

# node_options OPTIONS: provider options for all nodes, before they are prepared.
node_options() { NODE_OPTIONS=${NODE_OPTIONS:+$NODE_OPTIONS;}$1; }

# without_switch: a cluster that is bootstrapped from now on has cluster.transparent off. Other providers and releases ignore it.
without_switch() { export LOCKSTEP_PROVIDER_OPTIONS+="cluster.transparent=no;"; }

# other_engines VALUE: the same for cluster.other_engines, in a test of `keep` or `refuse`.
other_engines() { export LOCKSTEP_PROVIDER_OPTIONS+="cluster.other_engines=$1;"; }

# without_read_wait: the nodes prepared from now on lack wsrep_sync_wait=1, as those of Galera and of earlier releases do.
without_read_wait() { READ_WAIT=no; }

# ignoring_ddl_errors: the nodes prepared from now on have the server's own default, as in a cluster that came from Galera.
ignoring_ddl_errors() { NODE_CNF+=$'\nwsrep-ignore-apply-errors=7'; }

test_begin() {
    must work_begin
    trap test_stopped TERM
    trap test_end EXIT
}

# test_skip REASON: ends a test that has begun, as neither passed nor failed.
test_skip() {
    say "  $1"
    work_end
    exit 77
}

# log_says NODE REGEX: the error log has it, in any case of letters.
log_says() { log_search "$1" "$2" 0; }

# log_search NODE REGEX LINES: searches behind that many lines. A missing log or an invalid pattern is noted for expect.
log_search() {
    local log status=2
    log=$(node_log "$1")
    if [ -r "$log" ] && [ -n "$3" ]; then
        tail -n +$(($3 + 1)) "$log" | grep -qiE -e "$2"
        status=$?
    fi
    case $status in
    0) LS_UNREAD= ;;
    1) ;;
    *) LS_UNREAD="$log for '$2'${3:+ from line $3}" ;;
    esac
    [ "$status" = 0 ]
}

# log_mark NODE...: what is in their error logs by now is of no interest any more to log_adds NODE REGEX.
declare -A LS_MARK=()
log_mark() {
    local i
    for i in "$@"; do LS_MARK[$i]=$(wc -l <"$(node_log "$i")"); done
}
log_adds() { log_search "$1" "$2" "${LS_MARK[$1]:-}"; }

# applier_waits_for_lock NODE: for a metadata lock. The server has two names for that wait.
applier_waits_for_lock() {
    [ -n "$(sql "$1" "SELECT 1 FROM information_schema.PROCESSLIST
        WHERE USER = 'system user' AND STATE RLIKE '^Waiting (for table|to execute in isolation)'")" ]
}

# came_back_by_ist NODE...: since log_mark they have taken what they missed from logs, and asked for no copy.
# Without the colon, "SST received" is the server's line, which also follows the bypass that brings a GTID domain.
came_back_by_ist() {
    local i
    for i in "$@"; do
        log_adds "$i" 'SST request|SST received:|State transfer required' || continue
        say "    node$i asked for a copy:"
        tail -n +$((${LS_MARK[$i]} + 1)) "$(node_log "$i")" | grep -iE 'WSREP' | grep -B 10 -m 1 'State transfer required' | sed 's/^/      /'
        return 1
    done
}

# any_log_says REGEX: that of some node.
any_log_says() {
    local i
    for i in $(seq "$NODES"); do
        log_says "$i" "$1" && return 0
    done
    return 1
}

not_primary() { [ "$(status "$1" wsrep_cluster_status)" = non-Primary ]; }

# runs_unsynced NODE: it is not synced, and not because it has exited.
runs_unsynced() { ! node_is_synced "$1" && node_alive "$1"; }

# ends_within SECONDS NODE: the server ends by itself.
ends_within() { wait_until "$1" node_is_dead "$2"; }

# refused ERRNO NODE STATEMENT: the server answers with that error.
refused() { sql "$2" "$3" 2>&1 | grep -q "^ERROR $1 "; }

# has_patches: the tests were not started with PATCHES=no.
has_patches() { [ "${LOCKSTEP_SERVER_PATCHES:-}" != no ]; }

# needs_patches FEATURE: skips a test of something that only the patches give.
needs_patches() { has_patches || test_skip "a node without patches has no $1"; }

# fragments_of BYTES: the assignment that makes a session stream. Without patches, which refuses that, it changes nothing.
fragments_of() { if has_patches; then echo "wsrep_trx_fragment_size = $1"; else echo "wsrep_trx_fragment_size = 0"; fi; }

# load_start NAME NODE TABLE: inserts one row after the other until load_stop, and writes down the
# key of each row that the server acknowledged, with LOAD_GTIDS set the place of its write-set in the
# order behind it. The table has a primary key k VARCHAR(40). Errors are kept, too. It reconnects
# for as long as that server runs.
load_start() {
    local name=$1 node=$2 table=$3
    : >"$LS_WORK/load.$name" 2>"$LS_WORK/load.$name.errors"
    setsid "$LS_ROOT/test/cluster/programs/load.py" "$name" "$table" "$(node_dir "$node")/sock" ${LOAD_GTIDS:+gtids} \
        >"$LS_WORK/load.$name" 2>"$LS_WORK/load.$name.errors" 9>&- &
    LS_PID[load_$name]=$!
    disown $!
    production_load_start "$name" "$node"
}

# load_stop NAME: waits up to 2 s for the row in flight, which could otherwise commit between two reads of a comparison.
load_stop() {
    kill -TERM "${LS_PID[load_$1]}" 2>/dev/null
    production_load_stop "$1"
    for _ in {1..100}; do
        pid_alive "${LS_PID[load_$1]}" || break
        sleep 0.02
    done
    server_end_session "${LS_PID[load_$1]}"
    unset "LS_PID[load_$1]"
}

# longest_stall NAME MS: the longest time within the next MS in which the load got no acknowledgement, in ms.
longest_stall() {
    local name=$1 ms=$2 start last now found count longest=0
    start=$(now_ms)
    last=$start
    count=$(load_count "$name")
    while now=$(now_ms) && [ $((now - start)) -lt "$ms" ]; do
        found=$(load_count "$name")
        [ $((now - last)) -le "$longest" ] || longest=$((now - last))
        [ "$found" = "$count" ] || count=$found last=$now
        sleep 0.02
    done
    echo "$longest"
}

load_count() { wc -l <"$LS_WORK/load.$1"; }

# One that stands still must not keep a test from its end.
stalled_asks() { sql_within 3 "$@"; }

# stalled: what every server is doing, and with LS_LOGS the stacks of all its threads.
stalled() {
    local i
    for i in "${!LS_PID[@]}"; do
        case $i in [1-9]) ;; *) continue ;; esac
        say "    node$i, committed $(stalled_asks "$i" "SHOW STATUS LIKE 'wsrep_last_committed'" | cut -f 2):"
        stalled_asks "$i" "SHOW PROCESSLIST" | grep -v 'SHOW PROCESSLIST' | sed 's/^/      /'
        [ -n "${LS_LOGS:-}" ] && mkdir -p "$LS_LOGS" &&
            timeout 20 gdb -batch -p "$(node_pid "$i")" -ex 'thread apply all bt 20' >"$LS_LOGS/stacks$i" 2>/dev/null
    done
}

# load_grows NAME: it gets acknowledgements now.
load_grows() {
    local before
    before=$(load_count "$1")
    wait_until 30 eval "[ \$(load_count $1) -gt $((before + 20)) ]" && return 0
    say "    load $1 stands at $(load_count "$1") rows; its last errors:"
    tail -n 3 "$LS_WORK/load.$1.errors"
    stalled
    return 1
}

# only_conflicts NAME...: these loads met no error other than 1213.
only_conflicts() {
    local name clean=yes
    for name in "$@"; do
        only_lines '^ERROR 1213 ' "$LS_WORK/load.$name.errors" || clean=
    done
    [ -n "$clean" ]
}

# nothing_lost NAME NODE TABLE: every acknowledged row is on that node.
nothing_lost() {
    local lost acknowledged
    # The lines of LOAD_GTIDS are no keys, nor is the last one when its write was cut short.
    acknowledged=$(grep -x "$1-[0-9]*" "$LS_WORK/load.$1" | sort -u)
    [ -n "$acknowledged" ] || { say "    load $1 has no acknowledged row"; return 1; }
    lost=$(comm -23 <(printf '%s\n' "$acknowledged") \
        <(sql "$2" "SET SESSION wsrep_sync_wait=15; SELECT k FROM $3 WHERE k LIKE '$1-%'" | sort) | wc -l)
    [ "$lost" = 0 ] || say "    $lost of $(load_count "$1") acknowledged rows of load $1 are not on node$2"
    [ "$lost" = 0 ]
}

# order_note: where the order of write-sets has come to, before something happens; order_kept "NODE..." NAME...
# after it: the nodes are in the same history and not behind that place, and no two of the rows acknowledged to
# these loads (of LOAD_GTIDS) have one place. Of the last line of a load it is not known what it was to be.
order_note() {
    local i
    LS_HISTORY=$(status 1 wsrep_cluster_state_uuid)
    LS_PLACE=$(for i in $(seq "$NODES"); do status "$i" wsrep_last_committed; done | sort -n | tail -n 1)
    [ -n "$LS_HISTORY" ] && [ -n "$LS_PLACE" ]
}

order_kept() {
    local i name
    for i in $1; do
        [ "$(status "$i" wsrep_cluster_state_uuid)" = "$LS_HISTORY" ] &&
            [ "$(status "$i" wsrep_last_committed)" -ge "$LS_PLACE" ] && continue
        say "    node$i is at $(status "$i" wsrep_cluster_state_uuid):$(status "$i" wsrep_last_committed)" \
            "and was at $LS_HISTORY:$LS_PLACE"
        return 1
    done
    shift
    [ $# -gt 0 ] || return 0
    for name in "$@"; do
        sed '$d' "$LS_WORK/load.$name" | grep -x -A 1 "$name-[0-9]*" | sed -n 's/^[0-9]*-[0-9]*-\([0-9]*\)$/\1/p'
    done | sort >"$LS_WORK/places"
    [ -s "$LS_WORK/places" ] || { say "    no place was noted"; return 1; }
    ! uniq -d "$LS_WORK/places" | sed 's/$/ is the place of two write-sets/' | grep .
}

# keys_table NODE TABLE...: tables for loads. DDL does not wait for the other nodes, so this gives each running server
# a moment to create them. A causal read would take a lease, and hang on a stalled node.
keys_table() {
    local node=$1 table i
    shift
    sql "$node" "CREATE DATABASE IF NOT EXISTS t" || return 1
    for table in "$@"; do
        sql "$node" "CREATE TABLE $table (k VARCHAR(40) PRIMARY KEY) ENGINE=InnoDB" || return 1
    done
    for i in 1 2 3 4 5; do
        if [[ $# = 0 || ! -S $LS_WORK/n$i/sock ]] || ! node_alive "$i"; then continue; fi
        wait_until 4 test -e "$LS_WORK/n$i/data/${table/./\/}.frm"
    done
    return 0
}

# make_slow NODE TABLE: its appliers get a moment now and then, until the process `holder` is ended: slow, and not stuck. Its
# queue is full soon after they stand, however few commits a second this machine makes.
make_slow() {
    sql "$1" "SET GLOBAL wsrep_provider_options='gcs.fc_limit=2'" || return 1
    while echo "LOCK TABLES $2 READ; SELECT SLEEP(0.3); UNLOCK TABLES;"; do sleep 0.3; done 2>/dev/null > >(client "$1" --batch >/dev/null) &
    holder=$!
}
