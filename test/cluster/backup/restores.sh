# shellcheck shell=bash
# A random history on three nodes, or with forks on two, whose state is noted at points, and restores to those. The option files name
# the archive.
# Source it after backup.sh.

# Everything that the load can change.
state() {
    local table
    for table in $(sql "$1" "SET wsrep_sync_wait=15; SELECT table_name FROM information_schema.tables WHERE table_schema = 't' ORDER BY 1"); do
        echo "SHOW CREATE TABLE t.$table; CHECKSUM TABLE t.$table EXTENDED;"
    done | client "$1" --batch | sed 's/ AUTO_INCREMENT=[0-9]*//'
    sql "$1" "SELECT user, host FROM mysql.global_priv ORDER BY 1, 2; SELECT * FROM mysql.roles_mapping ORDER BY 1, 2, 3;
        SELECT * FROM information_schema.schemata WHERE schema_name = 'other';
        SELECT name, definer FROM mysql.proc WHERE db = 't' ORDER BY 1;
        SELECT trigger_name, definer FROM information_schema.triggers WHERE trigger_schema = 't' ORDER BY 1"
}
statement() {
    local table=t.t$((RANDOM % 3)) id=$((RANDOM % 300)) n=$RANDOM
    case $((RANDOM % 24)) in
    0) echo "ALTER TABLE $table ADD c$((n % 3)) INT DEFAULT $n;" ;;
    1) echo "ALTER TABLE $table DROP c$((n % 3));" ;;
    2) echo "CREATE OR REPLACE TABLE t.copy$((n % 2)) (PRIMARY KEY (id)) SELECT id, n FROM $table;" ;;
    3) echo "DROP TABLE t.copy0, t.copy1;" ;;
    4) echo "CREATE USER u$n IDENTIFIED BY 'p'; CREATE PROCEDURE t.p$n() SELECT 1; CREATE OR REPLACE VIEW t.v AS SELECT $n;" ;;
    5) echo "TRUNCATE t.t2;" ;;
    6 | 7) echo "SET wsrep_trx_fragment_size=3000; REPLACE $table (id, n, v) SELECT seq, $n, REPEAT('x', 2000) FROM t.seq_${id}_to_$((id + 60));
        SET wsrep_trx_fragment_size=0;" ;;
    8) echo "SET wsrep_trx_fragment_size=1; BEGIN; UPDATE $table SET n = -1 WHERE id < 9; ROLLBACK; SET wsrep_trx_fragment_size=0;" ;;
    9 | 10) echo "DELETE FROM $table WHERE id BETWEEN $id AND $id + 5;" ;;
    1?) echo "BEGIN; REPLACE $table (id, n, v) VALUES ($id, $n, UUID()); UPDATE t.t0 SET n = n + 1 WHERE id = 1; COMMIT;" ;;
    *) echo "UPDATE $table SET n = n + RAND() * 100 WHERE id % 7 = $((n % 7));" ;;
    esac
}
# round FAULT...: load on all nodes during the fault, then a checkpoint.
points=()
round() {
    local i writers=()
    for i in 1 2 3; do
        for _ in $(seq 40); do statement; done >"$LS_WORK/load$i"
        # The server can hang if its own CREATE TABLE ... SELECT meets a backup (docs/reference/backup.md).
        [ "${*:1:2}" != "back_up $i" ] || sed -i '/^CREATE OR REPLACE TABLE/d' "$LS_WORK/load$i"
        client "$i" --force <"$LS_WORK/load$i" >/dev/null 2>&1 &
        writers+=($!)
    done
    "$@"
    wait "${writers[@]}"
    must cluster_wait_size 3 1 2 3
    state 1 >"$LS_WORK/state"
    points+=("$(status 1 wsrep_last_committed)")
    mv "$LS_WORK/state" "$LS_WORK/state.${points[-1]}"
}
crash() { sleep 0.2 && node_kill "$1" && must node_start "$1" && must node_wait "$1"; }
outage() {
    local i
    wait "${writers[@]}"
    for i in 1 2 3; do node_kill "$i"; done
    for i in 1 2 3; do node_launch "$i"; done
    for i in 1 2 3; do must node_wait "$i"; done
}
back_up() { must exits_with 0 connected "$1" backup "${@:2}"; }
# restored_equals SEQNO ARG...: a restore with these arguments, started as node 4, has the state taken at the seqno.
restored_equals() {
    new_machine 4
    exits_with 0 on 1 restore --datadir "$(node_dir 4)/data" --yes "${@:2}" && node_start 4 --wsrep-new-cluster &&
        state 4 | diff "$LS_WORK/state.$1" -
}

# ---- a history with forks, on nodes 1 and 2. Node 3 is a second cluster, and node 4 a machine that restores ----

# The points of the cluster's own history, oldest first, by number; and those that it has discarded, or that another cluster had.
own=() foreign=() seqno_of=() time_of=()
restorable_from=0 # earlier points precede the first backup, or were pruned on purpose
# mark NODE LIST: some load, and a point. Its last statement has its number, which shows in the plan of a restore.
mark() {
    local -n list=$2
    local number=${#seqno_of[@]}
    for _ in $(seq 12); do statement; done >"$LS_WORK/load"
    client "$1" --force <"$LS_WORK/load" >/dev/null 2>&1
    must sql "$1" "CREATE OR REPLACE VIEW t.mark AS SELECT 'point $number;'"
    seqno_of+=("$(status "$1" wsrep_last_committed)")
    state "$1" >"$LS_WORK/state.$number"
    sleep 1
    time_of+=("$(date +%s)")
    list+=("$number")
}
# forget_after NUMBER: the cluster's later points are discarded.
forget_after() {
    while [ "${own[-1]}" -gt "$1" ]; do
        foreign+=("${own[-1]}")
        unset 'own[-1]'
    done
}
plan() { on "$1" restore --datadir "$LS_WORK/never" --dry-run --json "${@:2}" >"$LS_WORK/ctl.out" 2>"$LS_WORK/ctl.err"; }
ends_at() { ctl_json "j['last'] is None and j['seqno'] >= ${seqno_of[$1]} or 'point $1;' in str(j['last'])"; }
# restores_are_right NODE: a restore that exits with 0 is of this cluster's history. If status is healthy, none is refused.
restores_are_right() {
    local healthy=true number goal goals
    backups_are_healthy "$1" >/dev/null || healthy=false
    for number in "${own[@]}"; do
        goals=("--before=$((seqno_of[number] + 1))")
        [ "$number" = "${own[-1]}" ] || goals+=("--to=@${time_of[number]}")
        for goal in "${goals[@]}"; do
            if plan "$1" "$goal"; then
                ends_at "$number" || { say "    $goal is not point $number" && return 1; }
            elif $healthy && [ "$number" -ge "$restorable_from" ]; then
                say "    status is healthy, but $goal, point $number, is refused" && ctl_show && return 1
            fi
        done
    done
    ! plan "$1" --to latest || ends_at "${own[-1]}" || return 1
    for number in "${foreign[@]}"; do
        ! plan "$1" --before $((seqno_of[number] + 1)) || ctl_json "'point $number;' not in str(j['last'])" || return 1
    done
}
