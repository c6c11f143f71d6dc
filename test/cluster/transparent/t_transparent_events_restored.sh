# shellcheck shell=bash
# A copy by mariadb-backup is a new cluster, in which no shared event runs. doctor's statements enable only those that were enabled.
# shellcheck source=test/cluster/events.sh
. "$(dirname "$0")/events.sh"
# shellcheck source=test/cluster/backup.sh
. "$(dirname "$0")/backup.sh"
# shellcheck source=test/cluster/doctor.sh
. "$(dirname "$0")/doctor.sh"
node_options cluster.transparent=yes
profile_without schema "two clusters would each create it"
test_begin
must with_plugin
must cluster_start 1
must runs_table 1
must sql 1 "CREATE EVENT t.tick ON SCHEDULE EVERY 1 SECOND $(notes tick); CREATE EVENT t.rests ON SCHEDULE EVERY 1 SECOND DISABLE $(notes never)"
must next_runs 1 tick 1
must node_backup 1 "$LS_WORK/copy" --galera-info
node_kill 1

new_machine 2
must mv "$LS_WORK/copy" "$(node_dir 2)/data"
server_owns "$(node_dir 2)"
must node_start 2 --wsrep-new-cluster
must examine 2
expect "doctor names the event that was enabled" finding events warning "" "runs on no node: \`t\`.\`tick\`"
must sql 2 "$(python3 -S -c 'import json, sys
print(";".join(s for f in json.load(open(sys.argv[1]))["findings"] if f["check"] == "events" for s in f["sql"]))' "$LS_WORK/ctl.out")"
expect_same "after its statements that one runs" node2 "$(next_runs 2 tick 3)"
expect_same "and the disabled one does not" none "$(runs 2 never)"
must examine 2
expect "nothing is left to advise" no_finding events
