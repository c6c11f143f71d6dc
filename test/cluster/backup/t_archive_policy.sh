# An archive keeps its retention against new nodes, slips and wrong clocks. A missing mount begins no second one, and status shows what
# it lacks. ARCHIVE_SCHEME= takes a plain directory, and RELEASED_CTL the program of 0.3.0 for the first backups.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
test_begin
must cluster_start 2
dir=$LS_WORK/archive
scheme=${ARCHIVE_SCHEME-file://}
place=("$scheme$dir" --backup-test-every 0)
for i in 1 2; do includes_options $i; done
printf '%s\n' '# Written by lockstepctl backup setup.' '[lockstepctl]' "archive-dir=$scheme$dir" backup-keep-for=90d backup-test-every=0 \
    >"$(node_dir 1)/conf.d/backup.cnf"
if [ -n "$scheme" ]; then
    echo "1;$(openssl rand -hex 32)" >"$LS_WORK/key"
    chmod 600 "$LS_WORK/key" && server_owns "$LS_WORK/key"
    echo "archive-key-file=$LS_WORK/key" >>"$(node_dir 1)/conf.d/backup.cnf"
    place+=(--archive-key-file "$LS_WORK/key")
fi
row() { sql "${1:-1}" "INSERT INTO t.a VALUES (NULL)"; }
lists() { connected 1 backup list --json >"$LS_WORK/ctl.out" 2>"$LS_WORK/ctl.err"; ctl_json "$1"; }
has_backups() { lists "len(j['backups']) == $1"; }
keeps_days() { lists "j['keep_for'] == $1 * 86400"; }
runs() { exits_with "$1" connected "$2" backup run --json; }
plans() { exits_with "$1" on 1 restore --datadir "$LS_WORK/never" --dry-run --json "${@:2}"; }
must sql 1 "CREATE DATABASE t; CREATE TABLE t.a (id INT PRIMARY KEY AUTO_INCREMENT)"

say "  retention"
for days in -80 -50 -20; do
    CTL=${RELEASED_CTL:-} must off_by $days exits_with 0 connected 1 backup
    must row
done
CTL=${RELEASED_CTL:-} must exits_with 0 on 1 archive --once
rm -f "$dir"/policy* # as 0.3.0 has left it
expect "a new node is set up without a retention" sets_up 0 2 "${place[@]}"
for i in 1 2; do archiver_start $i; done
expect "its timer takes a backup and removes none" eval "runs 0 2 && ctl_json \"j['prune']['backups'] == []\""
must runs 0 1
expect "the archive gets the retention of the old node" keeps_days 90
expect "which a prune without options follows" eval "exits_with 0 connected 2 backup prune --yes && has_backups 4"
for slip in 30 6m; do
    expect "--keep-for $slip is refused" answers 2 "Give days" 1 backup prune --keep-for $slip --yes
done
expect "a clock that is a year ahead prunes nothing" eval "off_by 365 exits_with 0 connected 1 backup prune --yes && has_backups 4"
oldest=$(jq -r '.backups[0].name' "$LS_WORK/ctl.out")
must sets_up 0 2 --backup-keep-for 30d
expect "an explicit option shortens it, and the plan lists what goes" ctl_said "The next prune removes the backup $oldest"
must runs 0 1
expect "the other node's option file does not undo that" keeps_days 30
expect "the prune removes just that" eval "exits_with 0 connected 1 backup prune --yes --json && ctl_json \"j['backups'] == ['$oldest']\""
expect "all is healthy" eventually backups_are_healthy 1

say "  clocks"
must off_by 30 exits_with 0 connected 2 backup
expect "status names a backup from the future" eventually status_warns 2 "dated (29|30) days in the future"
expect "the next one falls due all the same" eval "off_by 2 runs 0 2 && ctl_json \"'backup' in j\""
next=$(jq -r .backup.name "$LS_WORK/ctl.out")
expect "and is the newest" lists "j['backups'][-1]['name'] == '$next'"
must runs 0 2
expect "with the clock corrected, all is healthy" eventually backups_are_healthy 2
must row
point=$(status 1 wsrep_last_committed)
sleep 1
moment=$(date +%s)
must row
must off_by -1 exits_with 0 connected 1 backup
must row
must eventually is_archived 1 "$(status 1 wsrep_last_committed)"
expect "a backup that is dated too early brings no later commit into a restore" eval "plans 0 --to @$moment && ctl_json \"j['seqno'] == $point\""
sleep 1
moment=$(date +%s)
must sql 1 "CREATE TABLE t.dropped LIKE t.a; DROP TABLE t.dropped"
expect "a restore to a moment ago waits for the archiver" plans 0 --to "@$moment"
must sql 1 "SET TIMESTAMP = UNIX_TIMESTAMP() + 3600; INSERT INTO t.a VALUES (NULL)"
ahead=$(status 1 wsrep_last_committed)
must row && must row
must eventually is_archived 1 "$(status 1 wsrep_last_committed)"
sleep 1
moment=$(date +%s)
expect "a restore that stops at a commit from the future says so" eval "plans 1 --to @$moment && ctl_said 'stops at seqno $ahead, whose time'"
expect "also once that time has passed" off_by 1 plans 1 --to "@$moment"
expect "a seqno names the point" plans 0 --before $((ahead + 3))

say "  old backups that go"
must runs 0 1
rm -r "$(find "$dir/backups" -mindepth 1 -maxdepth 1 -name '2*' | sort | head -n 1)"
expect "status finds that the oldest was deleted" eventually status_warns 1 "backups before .* are gone.*--accept-gaps"
must runs 0 2
must exits_with 0 connected 1 backup prune --yes
expect "neither the timer nor a prune hides it" status_warns 2 "backups before .* are gone"
must sets_up 0 1 --accept-gaps
expect "until it is accepted" eventually backups_are_healthy 1
must exits_with 0 connected 1 backup prune --keep 2 --yes
expect "what a prune removes is no loss" eventually backups_are_healthy 1

say "  a missing disk"
mv "$dir" "$dir.disk" && mkdir "$dir" && server_owns "$dir"
expect "status says so" status_warns 1 "Mount its disk"
expect "the timer refuses" eval "off_by 3 runs 3 2 && ctl_said 'Mount its disk'"
expect "so does a backup by hand" answers 4 "Mount its disk" 1 backup
expect "and a setup" sets_up 4 2
expect "also with a misspelt name" sets_up 4 2 "$scheme$LS_WORK/archvie"
expect_silent "nothing is written there" ls -A "$dir"
rm -r "$dir" && mv "$dir.disk" "$dir"
must runs 0 2
must exits_with 0 connected 2 backup
expect "with the disk, all is healthy" eventually backups_are_healthy 1
if [ -n "$scheme" ]; then
    expect "its path alone is refused" answers 3 "Name it as file://" 1 backup "$dir"
else
    expect "file:// is refused on it" answers 3 "backups of a plain directory" 1 backup list "file://$dir"
fi

say "  a data directory that moves"
archiver_kill 1
must node_stop 2
cp -a "$(node_dir 2)/data" "$(node_dir 2)/moved"
sed -i "s|^datadir=.*|datadir=$(node_dir 2)/moved|" "$(node_dir 2)/my.cnf"
must node_start 2
must row 2
expect "the archiver follows it" eventually is_archived 1 "$(status 2 wsrep_last_committed)"

say "  damage"
archiver_kill 2
if [ -n "$scheme" ]; then
    for _ in 1 2 3; do must row && must eventually exits_with 0 on 1 archive --once; done
    rm "$(find "$dir/log/1" -type f | sort | tail -n 2 | head -n 1)"
    archiver_start 1
    expect "status finds a missing piece" eventually status_warns 1 "missing or damaged part. Run 'lockstepctl backup'"
    must runs 0 1
    expect "and the timer shows that on every machine" eventually eval "ctl_exits 1 2 status && ctl_said 'missing or damaged part'"
    must exits_with 0 connected 1 backup
    expect "after a backup the gap remains" eventually status_warns 1 "cannot be restored.*backup setup --accept-gaps"
    must sets_up 0 1 --accept-gaps
    expect "until it is accepted" eventually backups_are_healthy 1
else
    must row
    expect "status says that no archiver runs" eventually status_warns 1 "No archiver has run"
fi
expect "the cluster moves to a new archive when told so" sets_up 0 2 "$scheme$LS_WORK/second" --new-archive
