# shellcheck shell=bash
# A copy by mariadb-backup is a new cluster, in which no shared event runs. doctor's statements enable only those that were enabled.
# shellcheck source=test/cluster/transparent/events.sh
. "$(dirname "$0")/transparent/events.sh"
# shellcheck source=test/cluster/lib/backup.sh
. "$(dirname "$0")/lib/backup.sh"
# shellcheck source=test/cluster/lib/doctor.sh
. "$(dirname "$0")/lib/doctor.sh"
node_options cluster.transparent=yes
profile_without schema "two clusters would each create it"
test_begin
must with_plugin
must cluster_start 1
must runs_table 1
must sql 1 "CREATE EVENT t.tick ON SCHEDULE EVERY 1 SECOND $(notes tick); CREATE EVENT t.rests ON SCHEDULE EVERY 1 SECOND DISABLE $(notes never)"
must next_runs 1 tick 1

# restore_copy FROM TO
restore_copy() {
    must node_backup "$1" "$LS_WORK/copy" --galera-info
    node_kill "$1"
    new_machine "$2"
    must mv "$LS_WORK/copy" "$(node_dir "$2")/data"
    server_owns "$(node_dir "$2")"
    must node_start "$2" --wsrep-new-cluster
}
statements() {
    python3 -S -c 'import json, sys
print(*(s for f in json.load(open(sys.argv[1]))["findings"] if f["check"] == "events" for s in f["sql"]), sep=";", end="")' "$LS_WORK/ctl.out"
}

must sql 1 "CREATE USER looker$IDENTIFIED; GRANT EVENT, PROCESS ON *.* TO looker"
restore_copy 1 2
must examine 2 --user=looker
expect "without the former cluster's rows doctor cannot tell" finding events warning "" "on purpose: \`t\`.\`rests\`, \`t\`.\`tick\`"
expect_silent "  and enables nothing" statements
must examine 2
expect "with them it names the event that was enabled" finding events warning "" "runs on no node: \`t\`.\`tick\`"
must sql 2 "$(statements)"
expect_same "after its statements that one runs" node2 "$(next_runs 2 tick 3)"
expect_same "and the disabled one does not" none "$(runs 2 never)"
must examine 2
expect "nothing is left to advise" no_finding events

must sql 2 "ALTER EVENT t.rests ENABLE"
must next_runs 2 never 1
restore_copy 2 3
must examine 3
expect "an older cluster's row hides no event" finding events warning "" "on purpose: \`t\`.\`rests\`"
expect_same "  and only the certain one is enabled" 1 "$(statements | grep -v rests | grep -c tick)"
must sql 3 "$(statements); ALTER DEFINER = CURRENT_USER EVENT t.rests ENABLE"
expect_same "ALTER EVENT settles it" node3 "$(next_runs 3 never 3)"
must examine 3
expect "nothing is left to advise again" no_finding events
