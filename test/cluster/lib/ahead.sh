# shellcheck shell=bash
# What the tests of tables that are built ahead share. Source it after lib.sh. The table is t.m of alter.sh.
# shellcheck source=test/cluster/lib/alter.sh
. "$(dirname "$0")/lib/alter.sh"

# In place of test_begin. Every table counts as large.
ahead_begin() {
    ! grep -q ddl.build_min_size "$PROVIDER" || NODE_OPTIONS+="ddl.build_min_size=0;"
    test_begin
    must with_plugin
    must gcc -shared -fPIC -o "$LS_WORK/slow_atan.so" shims/slow_atan.c -lm
    # shellcheck disable=SC2034 # for scripts/lib
    NODE_PRELOAD=$LS_WORK/slow_atan.so
}

# An index on its column v is built in place, and a change with $BY_COPY is a copy. Both take minutes on a slow node.
AHEAD_ROWS=40000
# shellcheck disable=SC2034
BY_COPY="ALGORITHM=COPY"
ahead_column() { sql 1 "ALTER TABLE t.m ADD v DOUBLE AS (ATAN(n)) VIRTUAL INVISIBLE"; }
# With AHEAD_PARTITIONED set, the table has these partitions. The first and the last stay empty, so none of them stands for all.
PARTITIONS="PARTITION BY RANGE (id) SUBPARTITION BY HASH (id) SUBPARTITIONS 2 (PARTITION below VALUES LESS THAN (-100),
    PARTITION low VALUES LESS THAN (20000), PARTITION high VALUES LESS THAN (900000), PARTITION above VALUES LESS THAN (1000000))"
ahead_table() {
    rows_table m "$AHEAD_ROWS" && { [ -z "${AHEAD_PARTITIONED:-}" ] || sql 1 "ALTER TABLE t.m $PARTITIONS"; } && ahead_column && keys_table 1 t.k
}
is_online_copy() { [[ $(sql 1 "SELECT VERSION()") != 10.* ]]; }
slow() { local i && for i; do touch "$(node_dir "$i")/data/../slow"; done; }
fast() { rm -f "$LS_WORK"/n*/data/../slow; }

# ahead_launch NODE STATEMENT: in the background, and returns when it works on that node.
ahead_launch() {
    sql "$1" "$2" >"$LS_WORK/ahead.out" 2>&1 &
    AHEAD_PID=$!
    wait_until 60 is_at_work "$1" || { cat "$LS_WORK/ahead.out" && return 1; }
}
statement_id() { sql "$1" "SELECT id FROM information_schema.processlist WHERE state IN ('altering table', 'copy to tmp table')"; }
is_at_work() { is_value "$(statement_id "$1")" || [[ $(status "$1" lockstep_ddl_builds) = *seqno* ]]; }
# part_is NODE OF STATE: that node shows this state for the node OF.
part_is() { status "$1" lockstep_ddl_builds | grep -qF "{\"node\":\"node$2\",\"state\":\"$3\""; }
all_build() { local i && for i; do wait_until 60 part_is "$1" "$i" building || return 1; done; }
build_seqno() { status "$1" lockstep_ddl_builds | grep -oP '"seqno":\K\d+'; }

ahead_has_ended() { ! pid_alive "$AHEAD_PID"; }
ahead_succeeds() {
    if ! wait_until 120 ahead_has_ended || ! wait "$AHEAD_PID"; then cat "$LS_WORK/ahead.out" && return 1; fi
}
# ahead_fails REGEX: with that error, and long before a slow node could be through.
ahead_fails() {
    if ! wait_until 30 ahead_has_ended || ! grep -qE -- "$1" "$LS_WORK/ahead.out"; then cat "$LS_WORK/ahead.out" && return 1; fi
}

# ahead_meets NODE LOCK STATEMENT: node 1 runs the statement. While it builds, the session "holder" on that node takes the lock.
# Returns when the nodes have had the time to do their work.
ahead_meets() {
    slow 1 2
    ahead_launch 1 "$3" && all_build 1 2 && session_open holder "$1" && session holder "$2" || return 1
    fast
    wait_until 60 has_worked 1 && sleep 0.5
}
has_worked() { ! part_is "$1" "$1" building; }
ahead_id() { sql "$1" "SET wsrep_sync_wait = 0; SELECT id FROM information_schema.processlist WHERE info RLIKE '^(ALTER|OPTIMIZE) TABLE'"; }
# commits_go_on NODE...: and the statement is still waiting then.
commits_go_on() { local i && for i; do sql_within 5 "$i" "INSERT INTO t.k VALUES ('$i.$EPOCHREALTIME')" || return 1; done && ! ahead_has_ended; }

# takes_writes NODE...: to t.k.
takes_writes() { local i && for i; do sql_within 20 "$i" "INSERT INTO t.k VALUES ('$i.$EPOCHREALTIME')" || return 1; done; }
# has REGEX NODE..., lacks REGEX NODE...: the definition of t.m.
has() { local i && for i in "${@:2}"; do defined "$i" t.m "$1" || return 1; done; }
lacks() { local i && for i in "${@:2}"; do { defined "$i" t.m CREATE && ! defined "$i" t.m "$1"; } || return 1; done; }
# all_were_built NODE...: since log_mark, none of them has executed a whole statement at its second seqno.
all_were_built() { local i && for i; do ! log_adds "$i" "executes the whole statement now" || return 1; done; }

is_tidy_now() {
    [ "$(status "$1" lockstep_ddl_builds)" = "[]" ] && [ -z "$(find "$(node_dir "$1")/data/" -name '#sql*')" ] &&
        [ "$(status "$1" wsrep_applier_thread_count)" = "$(sql "$1" "SELECT @@wsrep_slave_threads")" ]
}
# is_tidy NODE...: no build, intermediate file or extra applier is left.
is_tidy() {
    local i
    for i; do
        wait_until 30 is_tidy_now "$i" || { status "$i" lockstep_ddl_builds && find "$(node_dir "$i")/data/" -name '#sql*' && return 1; }
    done
}

# rows_alike "NODE..." [COLUMNS]: t.k, and these columns of t.m. CHECKSUM TABLE reads a virtual column without computing it.
rows_sum() { ask "$1" "SELECT COUNT(*), SUM(CRC32(CONCAT_WS(',', id, n, s${2:+, $2}))) FROM t.m"; }
rows_alike() {
    local i
    for i in $1; do values_are '=' "$(rows_sum "${1%% *}" "${2:-}")" "$(rows_sum "$i" "${2:-}")" || return 1; done
    tables_equal "$1" t.k
}
