# A node crashes between two partitions, in the first or the last step of a table that is built ahead, while all nodes write to that table.
# The nodes end with one definition and every acknowledged row, and the client's answer is true.
#   VICTIMS   the nodes that crash in turn: the origin 1, and the builder 3
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ahead.sh
. "$(dirname "$0")/lib/ahead.sh"
NODE_OPTIONS="evs.suspect_timeout=PT2S;evs.inactive_timeout=PT4S;"
ahead_begin
must gcc -shared -fPIC -o "$LS_WORK/stop_at.so" stop_at.c
NODE_PRELOAD=$LS_WORK/stop_at.so
must cluster_start 3
must sql 1 "CREATE DATABASE d; CREATE TABLE d.p (k VARCHAR(40) PRIMARY KEY) PARTITION BY KEY (k) PARTITIONS 3"
is_stopped() { grep -q '^State:.T' "/proc/$(node_pid "$1")/status"; }
round=0

# crash_at NODE ALGORITHM STEP: a pattern of stop_at.c.
crash_at() {
    local i
    say "node$1, $2: $3"
    round=$((round + 1))
    for i in 1 2 3; do load_start "$round.$i" $i d.p; done
    for i in 1 2 3; do must load_grows "$round.$i"; done
    log_mark 1 2 3
    echo "$3" >"$(node_dir "$1")/data/stop_at"
    sql 1 "ALTER TABLE d.p FORCE, COMMENT 'round $round', ALGORITHM=$2" >"$LS_WORK/ahead.out" 2>&1 &
    AHEAD_PID=$!
    must wait_until 60 is_stopped "$1"
    node_kill "$1"
    rm "$(node_dir "$1")"/data/stop_at*
    if [ "$1" = 1 ]; then
        expect "  the client loses its connection" ahead_fails "^ERROR 20(06|13)"
    else
        expect "  the statement succeeds" ahead_succeeds
        expect "  and was built ahead" log_adds 1 "All nodes build the table"
    fi
    expect "  the other nodes take writes" load_grows "$round.2"
    for i in 1 2 3; do load_stop "$round.$i"; done
    must node_start "$1"
    [ "$1" = 1 ] || expect "  the node has the change" defined "$1" d.p "'round $round'"
    expect "  the definitions are equal" defined_alike d.p 1 2 3
    expect "  so are the rows" tables_equal "1 2 3" d.p
    for i in 1 2 3; do expect "  with those that node$i has acknowledged" nothing_lost "$round.$i" "$1" d.p; done
    expect "  nothing is left" is_tidy 1 2 3
}

for victim in ${VICTIMS:-1 3}; do
    crash_at "$victim" COPY "create */#sql-alter*#P#p1.ibd"
    crash_at "$victim" COPY "rename */p#P#p1.ibd"
    crash_at "$victim" COPY "rename */#sql-alter*#P#p1.ibd"
    crash_at "$victim" COPY "unlink */#sql-backup*#P#p1.ibd"
    crash_at "$victim" INPLACE "create */#sql-*#P#p1.ibd"
    crash_at "$victim" INPLACE "rename */p#P#p1.ibd"
    crash_at "$victim" INPLACE "rename */#sql-alter*.frm"
done
