# shellcheck shell=bash disable=SC2016 # backticks are in the findings
# Follows doctor's fixes for what a schema brings along from a single server: sequences, events, partitions and encrypted tables.
# shellcheck source=test/cluster/lib/doctor.sh
. "$(dirname "$0")/lib/doctor.sh"
for ingredient in log_key encryption; do profile_without $ingredient "the test sets it up by doctor's advice"; done
without_switch
test_begin
node_options log.encrypt=no
must with_plugin
must cp /usr/lib/mysql/plugin/file_key_management.so "$LS_WORK/plugins/"
(umask 077 && echo "1;$(openssl rand -hex 32)" >"$LS_WORK/doctor.keys")
server_owns "$LS_WORK/doctor.keys"
must cluster_prepare 3
for i in 1 2 3; do
    configure $i plugin-load-add=file_key_management "file-key-management-filename=$LS_WORK/doctor.keys" event-scheduler=ON
done
must node_start 1 --wsrep-new-cluster
must sql 1 "SET wsrep_on = OFF; CREATE DATABASE d; USE d; CREATE SEQUENCE s; CREATE SEQUENCE tens INCREMENT BY 10 NOCACHE;
    CREATE TABLE drawn (id SERIAL, v BIGINT); CREATE TABLE ticks (id SERIAL, node TEXT);
    CREATE DEFINER = app@'%' EVENT tick ON SCHEDULE EVERY 1 DAY STARTS NOW() + INTERVAL 1 DAY DO INSERT INTO ticks (node) VALUES (@@wsrep_node_name);
    CREATE EVENT rests ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1;
    CREATE TABLE secret (id SERIAL) ENCRYPTED=YES"
must node_start 2
must node_start 3
for i in 2 3; do must sql $i "SET wsrep_on = OFF; ALTER DEFINER = app@'%' EVENT d.tick ENABLE"; done
# run_sql NODE CHECK: the statements of the last findings of this check.
run_sql() {
    python3 -S -c 'import json, sys
for f in json.load(open(sys.argv[1]))["findings"]:
    if f["check"] == sys.argv[2]: print(*(s + ";" for s in f.get("sql", [])))' "$LS_WORK/ctl.out" "$2" | client "$1"
}

expect "migrate check names the schema's findings" ctl_exits 0 1 migrate check --json
expect "  as warnings" ctl_json '{f["check"] for f in j["findings"] if "check" in f and f["level"] == "warning"}
    == {"sequences", "events", "encrypted-tables"}'

follow sequences '`d`.`s`' "Give each node its own values" run_sql 1 sequences
follow sequences '`d`.`tens`' "ALTER SEQUENCE ... INCREMENT BY 0" sql 1 "ALTER SEQUENCE d.tens INCREMENT BY 0"
must tables_equal "1 2 3" d.drawn
writers=()
for i in 1 2 3; do
    yes "INSERT INTO drawn (v) VALUES (NEXTVAL(s));" | head -n 200 | client $i d &
    writers+=($!)
done
wait "${writers[@]}"
expect_same "three writers then draw different values" 600 "$(sql 1 "SET wsrep_sync_wait = 1; SELECT COUNT(DISTINCT v) FROM d.drawn")"

# status_says WHERE COUNT: that is its only warning, and it names so many of node1 and node3.
status_says() { ctl_exits 1 1 status --json && ctl_json "[(p['code'], '$1: \`d\`.\`tick\`' in p['text'], p['text'].count('node1') + p['text'].count('node3'))
    for p in j['problems'] if p['level'] == 'warning'] == [('event', True, $2)]"; }
expect "status names an event that runs on several nodes" status_says "several nodes" 2
follow events several "Enable it on one node" run_sql 2 events
expect_same "  which keeps its definer" "app@% app@% app@%" \
    "$(for i in 1 2 3; do sql $i "SET wsrep_sync_wait = 15; SELECT definer FROM mysql.event WHERE name = 'tick'"; done | paste -sd ' ')"
expect "  and status is healthy" eventually ctl_exits 0 1 status
must sql 2 "SET GLOBAL event_scheduler = OFF"
expect "status names an event that runs on no node" status_says "no node" 0
follow events "no node" "Enable it on one node whose event_scheduler is ON" run_sql 3 events
for i in 1 3; do must sql $i "SET GLOBAL event_scheduler = OFF"; done
expect "without any scheduler it is a note" eval "ctl_exits 0 1 status && ctl_said 'event_scheduler is OFF on all'"
follow events "OFF on all" "Set event_scheduler=ON on one node" sql 3 "SET GLOBAL event_scheduler = ON"

for i in 1 2 3; do
    must sql $i "SET wsrep_on = OFF; CREATE TABLE d.past (id INT PRIMARY KEY) WITH SYSTEM VERSIONING PARTITION BY SYSTEM_TIME LIMIT 1 AUTO"
done
must sql 1 "INSERT INTO d.past VALUES (1); UPDATE d.past SET id = 2"
follow auto-partitions '`d`.`past`' "PARTITION BY clause of SHOW CREATE TABLE, without AUTO" \
    sql 1 "ALTER TABLE d.past $(sql 1 "SHOW CREATE TABLE d.past" | sed 's/.*PARTITION BY/PARTITION BY/; s/ AUTO//; s/\\n/ /g')"
must sql 1 "BEGIN; UPDATE d.past SET id = 3; ROLLBACK; ALTER TABLE d.past ADD PARTITION PARTITIONS 1"
expect_same "  and each node keeps the row's history, in the same partitions" "2:3 2:3 2:3" "$(for i in 1 2 3; do
    sql $i "SET wsrep_sync_wait = 15; SELECT CONCAT((SELECT COUNT(*) FROM d.past FOR SYSTEM_TIME ALL), ':', COUNT(*))
        FROM information_schema.PARTITIONS WHERE TABLE_NAME = 'past'"
done | paste -sd ' ')"

advised encrypted-tables '`d`.`secret`' "Set log.key_file"
for i in 1 2 3; do
    remove_option $i log.encrypt
    add_options $i "log.key_file=$LS_WORK/doctor.keys"
    must restart_node $i
done
cured
