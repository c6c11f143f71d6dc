# Backups work where chown is forbidden, and restore onto a new volume. Damage is named by file, and blocks no other backup.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
test_begin
must cluster_start 1
store=$LS_WORK/archive
plans() { exits_with "$1" on 1 restore "$store" --to latest --datadir "$LS_WORK/never" --dry-run --json "${@:2}"; }
must sql 1 "CREATE DATABASE t; CREATE TABLE t.a (id INT PRIMARY KEY)"
must backs_up 0 1
oldest=$(newest_backup)
without_chown=()
[ "$(id -u)" != 0 ] || without_chown=(setpriv --bounding-set=-chown)
expect "a backup needs no chown" exits_with 0 "${without_chown[@]}" "$(ctl_program)" --no-defaults --user=app --socket="$(node_dir 1)/sock" backup "$store"
sound=$(newest_backup)
must sql 1 "INSERT INTO t.a VALUES (1)"
must backs_up 0 1
newest=$(newest_backup)
must archive_all 1

must sql 1 "INSERT INTO t.a VALUES (2); INSERT INTO t.a VALUES (3)"
must plans 0
expect "a restore takes what the archive lacks from the node's log" ctl_json "j['seqno'] == $(status 1 wsrep_last_committed) and j['transactions'] == 2"
must sql 1 "CREATE TABLE t.late (id INT PRIMARY KEY)"
must exits_with 0 on 1 archive "$store" --once # before the log shows how that has ended
must sql 1 "INSERT INTO t.late VALUES (1)"
plans_to_the_end() { plans 0 && ctl_json "j['seqno'] == $(status 1 wsrep_last_committed)"; }
expect "also the outcome of DDL" eventually plans_to_the_end
expect_same "and does not warn of the archive's end then" 0 "$(grep -c 'before the outcome' "$LS_WORK/ctl.err")"
must archive_all 1

: >"$oldest/backup.json"
echo >>"$newest/data/t/a.ibd"
mv "$newest/data/t/a.frm" "$newest/data/t/b.frm"
expect "a damaged backup is refused" plans 4 --backup "${newest##*/}"
expect_same "with its files" "a.frm is missing,a.ibd has changed,b.frm was added" "$(sed -n 's|.*/data/t/||p' "$LS_WORK/ctl.err" | sort | paste -sd ,)"
expect "it fails the test, although an older one is sound" exits_with 1 connected 1 backup test "$store" --json
expect "and equal" ctl_json "j['differences'] == [] and j['backup'] == '${sound##*/}'"

new_machine 2
volume=$(node_dir 2)/data
mkdir -p "$volume/lost+found"
restores() { exits_with "$1" on 2 restore "$store" --to latest --datadir "$volume" --yes "${@:2}"; }
touch "$volume/lost+found/#12"
expect "a volume with recovered files is not empty" restores 4
rm "$volume/lost+found/#12"
must restores 3 --server-option no-such-option
expect_same "a failed restore leaves the volume as it was" "lost+found" "$(ls -A "$volume")"
expect "a restore passes both damaged backups" restores 0
expect "and says so" ctl_said "Using the older backup ${sound##*/}"
must node_start 2 --wsrep-new-cluster
expect_same "the server's user has all rows" 6 "$(sql 2 "SELECT SUM(id) FROM t.a")"
node_kill 2

expect "backup list works" exits_with 0 on 1 backup list "$store"
expect "and names the damaged record" ctl_said "Backup ${oldest##*/} cannot be used"
: >"$newest/backup.json"
expect "in the newest backup that is a problem" exits_with 1 on 1 backup list "$store"
expect "prune works" exits_with 0 on 1 backup prune "$store" --keep 1 --yes --json
expect "and counts no damaged backup among those to keep" ctl_json "j['backups'] == ['${oldest##*/}']"
