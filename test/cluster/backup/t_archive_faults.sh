# A damaged archive is reported and does not stop archiving for good. A killed restore leaves no directory that looks finished.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
test_begin
store=$LS_WORK/archive
keys=$LS_WORK/keys
echo "1;$(openssl rand -hex 32)" >"$keys"
chmod 600 "$keys"
server_owns "$keys"
NODE_OPTIONS="gcache.size=8M;log.key_file=$keys"
must cluster_start 1
printf '[lockstepctl]\narchive-dir=%s\n' "$store" >>"$(node_dir 1)/my.cnf"
program=("$(ctl_program)" --defaults-file="$(node_dir 1)/my.cnf")
login=(--user=app --socket="$(node_dir 1)/sock")
on() { "${program[@]}" "$@" </dev/null; }
says() { exits_with "$1" on "${@:3}" && ctl_said "$2"; }
status_says() {
    on "${login[@]}" status >"$LS_WORK/ctl.out"
    ctl_said "$1"
}
row() { sql 1 "INSERT INTO t.k VALUES ('$1')"; }
last_segment() { find "$store/log/$1" -name '*.seg' | sort | tail -n 1; }
# start NAME ARG..., stop NAME: lockstepctl in the background.
start() {
    setsid "${program[@]}" "${@:2}" >"$LS_WORK/$1" 2>&1 </dev/null &
    LS_PID[$1]=$!
    disown $!
}
stop() {
    server_end_session "${LS_PID[$1]}"
    unset "LS_PID[$1]"
}
is_archived() { on log --from "$store" >"$LS_WORK/listed" 2>&1 && grep -q "'$1'" "$LS_WORK/listed"; }

must keys_table 1 t.k
expect "the first backup says that it begins an archive" says 0 "begins a new archive" "${login[@]}" backup
must row first
start feed "${login[@]}" log --follow
must wait_until 60 grep -q "'first'" "$LS_WORK/feed"
must node_stop 1
echo "2;$(openssl rand -hex 32)" >>"$keys"
must node_start 1 --wsrep-new-cluster
must row rotated
expect "a change feed follows the rotation of a key" wait_until 30 grep -q "'rotated'" "$LS_WORK/feed"
stop feed
must exits_with 0 on archive --once
cp -a "$store/log" "$LS_WORK/log"
repair() { rm -r "$store/log" && cp -a "$LS_WORK/log" "$store/log"; }

must session_open holder 1
must sql 1 "DELETE FROM t.k WHERE k = 'first'"
point=$(status 1 wsrep_last_committed)
must session holder "BEGIN"
must session holder "INSERT INTO t.k VALUES ('first')"
start undo "${login[@]}" undo "$point" --yes
is_waiting() { sql 1 "SHOW PROCESSLIST" | grep -q "SELECT COUNT"; }
must wait_until 60 is_waiting
kill "${LS_PID[undo]}"
expect "an undo that is interrupted at a lock says only that" wait_until 30 grep -q "Interrupted. Nothing was changed" "$LS_WORK/undo"
stop undo
session_close holder

must gcc -shared -fPIC -o "$LS_WORK/kill_at.so" "$LS_ROOT/test/cluster/shims/kill_at.c"
for step in "query DELETE FROM mysql.wsrep_cluster" "query DROP USER" "rename .*lockstep-restored"; do
    rm -rf "$LS_WORK/killed"
    must exits_with 137 env TMPDIR="$LS_WORK/tmp" PATH="$(server_path)" KILL_AT="$step" \
        LD_PRELOAD="$(tool_preload "$LS_WORK/kill_at.so")" "${program[@]}" restore --to latest --datadir "$LS_WORK/killed" --yes
    expect "a restore that is killed at '$step' is marked as unfinished" test -e "$LS_WORK/killed/sst_in_progress"
done
expect "the next one says so" says 4 "unfinished restore" restore --to latest --datadir "$LS_WORK/killed" --yes
rm -r "$LS_WORK/killed"

rm "$(last_segment 1)"
expect "backup list shows that the last segment is missing" says 1 "damaged" backup list
expect "so does log" says 3 "was archived up to" log --from "$store"
rm -r "$store/log/1"
expect "a restore to the end notices a missing timeline" says 4 "log/1 is missing" restore --to latest --datadir "$LS_WORK/never" --yes
must repair

start archiver archive
must row "before the cut"
must wait_until 60 is_archived "before the cut"
truncate -s -8 "$(last_segment 1)"
must row "after the cut"
expect "a running archiver repairs a segment that is cut" wait_until 30 is_archived "after the cut"
stop archiver

truncate -s 100 "$(last_segment 1)"
must row "after the damage"
expect "a damaged last segment begins a new timeline" says 0 "Timeline 2 begins" archive --once
expect "log names the earlier one" says 0 "use --from $store/log/1" log --from "$store"
must exits_with 0 on "${login[@]}" backup
must row "after the backup"
must exits_with 0 on archive --once
point=$(status 1 wsrep_last_committed)
expect "backup list shows both" says 0 "Timeline 1 is damaged" backup list
expect "the node's log proves which one a restore needs" exits_with 0 on restore --before "$point" --datadir "$LS_WORK/never" --dry-run
expect "elsewhere, restore says how to pass it" says 4 "add --timeline 2" restore --before "$point" --timeline 0 --datadir "$LS_WORK/never" --dry-run
expect "prune works" exits_with 0 on backup prune --keep 1 --yes
expect "and removes it" test ! -e "$store/log/1"
expect "the rest can be restored" exits_with 0 on restore --before "$point" --datadir "$LS_WORK/never" --dry-run

# A fork, while the archiver of a stopped node still runs.
must node_stop 1
must exits_with 0 on archive --once
mkdir "$LS_WORK/stopped"
cp -a "$(node_dir 1)"/data/lockstep* "$LS_WORK/stopped"
server_owns "$LS_WORK/stopped"
rm "$(node_dir 1)"/data/lockstep*
must node_start 1 --wsrep-new-cluster
must exits_with 1 on archive --once
must exits_with 0 on archive --once --from "$LS_WORK/stopped"
expect "the archiver of a stopped node does not hide another's problem" status_says "has stopped at seqno"
expect "a restore to the end is refused, since no log leads to this node's" says 4 "add --timeline 2" restore --to latest --datadir "$LS_WORK/never" --dry-run
expect "that timeline names the problem" says 0 "has stopped" restore --to latest --timeline 2 --datadir "$LS_WORK/never" --dry-run
rm -r "$store"/log/*
expect "an archive does not begin with a log that continues no backup" says 1 "there is a gap" archive --once
