# backup setup on two nodes: the backup is taken beside the writer, the schedule backs up, tests and prunes, and status and the
# metrics show it, and show when it stops.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
test_begin
must with_plugin
must cluster_start 2
dir=$LS_WORK/archive
for i in 1 2; do
    includes_options $i
    must health_start $i
done
has_writer() { health_is 1 /writer 200 || health_is 2 /writer 200; }
must eventually has_writer
if health_is 1 /writer 200; then writer=1 other=2; else writer=2 other=1; fi
runs() { exits_with "$1" connected "$2" backup run --json; }
metric() { health_get $writer /metrics | awk -v name="$1" '$1 == name { print $2 }'; }
metric_is() { [ "$(metric "$1")" = "$2" ]; }
status_says() { exits_with "$1" connected $writer status && ctl_said "$2"; }
must sql 1 "CREATE DATABASE t; CREATE TABLE t.a (id INT PRIMARY KEY); INSERT INTO t.a VALUES (1)"
place=("file://$dir" --archive-key-file "$LS_WORK/secrets/key")

expect "a period without a unit is refused" sets_up 2 $writer "${place[@]}" --backup-keep-for 14
expect "so is a wrong time of day" sets_up 2 $writer "${place[@]}" --backup-at 25:00
must sets_up 0 $writer "${place[@]}" --dry-run
expect "a dry run writes nothing" test ! -e "$dir" -a ! -e "$LS_WORK/secrets"
expect "the writer is set up" sets_up 0 $writer "${place[@]}"
expect "and leaves the first backup to another node" ctl_said "This node is the writer"
expect "also when its timer fires" eval "runs 0 $writer && ctl_json 'j == {}'"
expect "a second key is not made" eval "sets_up 4 $other file://$dir --archive-key-file $LS_WORK/key2 && ctl_said 'Copy that file'"

(while :; do health_code $writer /writer && echo && sleep 0.1; done) >"$LS_WORK/codes" 9>&- &
watcher=$!
expect "the other node takes it" eval "sets_up 0 $other ${place[*]} --json && ctl_json \"j['backup']['bytes'] > 0\""
archiver_start $writer
must sql 1 "INSERT INTO t.a VALUES (2)"
expect "its timer then tests a restore" eval "runs 0 $other && ctl_json \"list(j) == ['test'] and j['test']['passed']\""
kill $watcher
expect_same "/writer has not moved" 200 "$(grep . "$LS_WORK/codes" | sort -u)"
expect "and nothing more is due" eval "runs 0 $other && ctl_json 'j == {}'"
expect "status on the writer shows the backup" eventually status_says 0 "The last backup ended [0-9]+ s ago"
expect "the test" ctl_said "A test restore last matched the cluster"
expect "the archive" ctl_said "The archive is at most [0-9] s behind"
expect "and the undo window" ctl_said "Undo reaches back"
has_metric() { [ -n "$(metric "$1")" ]; }
mapfile -t names < <(grep -oE 'lockstep_(backup|archive|undo)_\w+' "$LS_ROOT/scripts/examples/prometheus-alerts.yml" | sort -u)
for name in "${names[@]}"; do
    expect "the alerts' metric $name is served" eventually has_metric "$name"
done

expect "a repeated setup changes one option" sets_up 0 $other --backup-every 2s --backup-keep-for 2s --backup-test-every 0
expect "a backup that does not come is a warning" eventually status_says 1 "A backup is overdue"
expect "the next is incremental" eval "runs 0 $other && ctl_json \"j['backup']['base'] and j['prune']['backups'] == []\""
must sets_up 0 $other --backup-full-every 1s
sleep 2
must runs 0 $other
sleep 3
expect "after full ones, the expired backups go" eval "runs 0 $other && ctl_json \"j['backup']['base'] is None and len(j['prune']['backups']) == 2\""

newest=$(jq -r .backup.name "$LS_WORK/ctl.out")
truncate -s 100 "$dir/data/$newest"-*/stream.00000000
expect "a damaged backup fails the test" exits_with 1 connected $other backup test
expect "which status shows" eventually status_says 1 "The last test of the backups failed"
expect "and a metric" eventually metric_is lockstep_backup_test_failing 1
sleep 3 # until a backup is due again
expect "nothing is pruned then" eval "runs 0 $other && ctl_json \"list(j) == ['backup']\""

archiver_kill $writer
for i in 1 2; do must sets_up 0 $i --off; done
expect "turned off, nothing is expected" eventually eval "exits_with 0 connected $writer status --json && ctl_json \"'backup' not in j['jobs']\""
