# The scheduled backup and its test are left to a replica, and work there while the voters write.
. "$(dirname "$0")/lib/verify.sh"
. "$(dirname "$0")/lib/backup.sh"
. "$LS_ROOT/scripts/lib/replicas.sh"
test_begin
must with_plugin
must replicas_prepare 2 1
must replicas_launch
for i in 1 2 3; do includes_options $i; done
runs() { exits_with 0 connected "$1" backup run "${@:2}"; }
must busy_tables
repeat_start hot 1 "UPDATE busy.hot SET n = n + 1 WHERE id = 1; DO SLEEP(0.002);"
must writes_go_on 1

find_writer() {
    for writer in 1 2; do [ "$(status $writer lockstep_writer)" != ON ] || return 0; done
    return 1
}
must eventually find_writer
must sets_up 0 "$writer" "file://$LS_WORK/archive" --archive-key-file "$LS_WORK/secrets/key"
for i in $((3 - writer)) 3; do must cp "$(node_dir "$writer")/conf.d/backup.cnf" "$(node_dir $i)/conf.d/"; done
archiver_start 1
expect "a voter that is not the writer leaves the backup" eval "runs $((3 - writer)) && ctl_said 'waits for a replica to run it'"
expect "the replica takes it, and a restore equals the replica" eval "runs 3 --json &&
    ctl_json \"j['backup']['bytes'] > 0 and j['test']['passed']\""
load_stop hot
expect "which goes on" eventually replica_is_current 3
