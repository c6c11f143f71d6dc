# shellcheck shell=bash
# lockstepctl backup, archive and restore, with the archive in $LS_WORK/archive. Source it after ctl.sh.

# on NODE ARG...: lockstepctl, or the program $CTL, with that node's option file.
on() { PATH=$(server_path) "${CTL:-$(ctl_program)}" --defaults-file="$(node_dir "$1")/my.cnf" "${@:2}" </dev/null; }
connected() { on "$1" --user=app --socket="$(node_dir "$1")/sock" "${@:2}"; }

# cluster_of_old_tools COMMIT: node 1 is a new cluster of that release, and $released is its lockstepctl.
cluster_of_old_tools() {
    # shellcheck disable=SC2034 # for the caller and lib.sh
    released=$LS_ROOT/build/releases/$1/lockstepctl NODES=1
    "$LS_ROOT/scripts/build-release" "$1" && install -m 644 "${released%/*}/liblockstep.so" "$LS_WORK/$1.so" && node_wipe 1 &&
        node_start 1 "--wsrep-provider=$LS_WORK/$1.so" --wsrep-new-cluster
}

# backs_up CODE NODE
backs_up() { exits_with "$1" connected "$2" backup "$LS_WORK/archive"; }
newest_backup() { find "$LS_WORK/archive/backups" -mindepth 1 -maxdepth 1 -type d | sort | tail -n 1; }

archive_has() { on "$1" archive "$LS_WORK/archive" --once >/dev/null && exits_with 0 on "$1" log --from "$LS_WORK/archive" --seqno "$2"; }
# archive_all NODE: until the archive has that node's last commit, and its outcome.
archive_all() { eventually archive_has "$1" "$(status "$1" wsrep_last_committed)"; }

# new_machine NODE: it has no data directory, and the option file of a cluster of its own.
new_machine() {
    node_kill "$1"
    rm -rf "$(node_dir "$1")"
    mkdir "$(node_dir "$1")"
    CLUSTER=restored NODES=0 node_configure "$1"
    touch "$(node_dir "$1")/started" # as under systemd, InnoDB is asked for its position
    server_owns "$(node_dir "$1")"
}
# restores_to CODE NODE ARG...: restores on a new machine.
restores_to() {
    new_machine "$2" && exits_with "$1" on "$2" restore "$LS_WORK/archive" --datadir "$(node_dir "$2")/data" --yes "${@:3}"
}

# packed_table NODE [ARG...]: a page-compressed table t.packed, whose UPDATE is only in the redo log.
packed_table() {
    sql "$1" "CREATE TABLE t.packed (id INT PRIMARY KEY, n INT, v TEXT) PAGE_COMPRESSED=1;
        INSERT INTO t.packed SELECT seq, 0, REPEAT('x', 2000) FROM t.seq_1_to_2000" &&
        node_stop "$1" && node_start "$@" --wsrep-new-cluster && sql "$1" "UPDATE t.packed SET n = 1"
}

# archiver_start NODE: for the archive of its option file.
archiver_start() {
    setsid "$(ctl_program)" --defaults-file="$(node_dir "$1")/my.cnf" --user=app --socket="$(node_dir "$1")/sock" archive \
        9>&- 2>>"$LS_WORK/archiver$1" &
    LS_PID["archiver$1"]=$!
    disown $!
}
archiver_kill() {
    server_end_session "${LS_PID["archiver$1"]}"
    unset "LS_PID[archiver$1]"
}
# is_archived NODE SEQNO: the newest backup of that archive reaches so far.
is_archived() { exits_with 0 on "$1" backup list --json && ctl_json "j['backups'][-1]['reaches'][-1]['seqno'] >= $2"; }

# off_by DAYS COMMAND...: `on` and `connected` have a clock that is so many days ahead.
off_by() {
    [ -e "$LS_WORK/wrong_clock.so" ] || gcc -shared -fPIC -o "$LS_WORK/wrong_clock.so" "$LS_ROOT/test/cluster/shims/wrong_clock.c" || return 1
    printf '#!/bin/sh\nCLOCK_OFFSET=%s LD_PRELOAD=%s exec %s "$@"\n' $(($1 * 86400)) "$(tool_preload "$LS_WORK/wrong_clock.so")" \
        "${CTL:-$(ctl_program)}" >"$LS_WORK/off_by"
    chmod +x "$LS_WORK/off_by" && CTL=$LS_WORK/off_by "${@:2}"
}
# answers CODE REGEX NODE ARG...
answers() { exits_with "$1" connected "${@:3}" && ctl_said "$2"; }
# includes_options NODE: its option file reads what sets_up writes.
includes_options() { mkdir -p "$(node_dir "$1")/conf.d" && echo "!includedir $(node_dir "$1")/conf.d" >>"$(node_dir "$1")/my.cnf"; }
# sets_up CODE NODE ARG...
sets_up() { exits_with "$1" connected "$2" backup setup --option-file "$(node_dir "$2")/conf.d/backup.cnf" --yes "${@:3}"; }
# backups_are_healthy NODE: status has no warning about them.
backups_are_healthy() {
    connected "$1" status --json >"$LS_WORK/ctl.out" 2>"$LS_WORK/ctl.err"
    ctl_json "not [p for p in j['problems'] if p['level'] != 'note' and p['code'] in ('archive', 'backup', 'backup-test')]"
}
# status_warns NODE REGEX
status_warns() { answers 1 "$2" "$1" status; }
