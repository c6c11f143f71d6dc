# shellcheck shell=bash disable=SC2016 # backticks are doctor's
# doctor names the step of ids and what else needs cluster.transparent, and its advice works.
# shellcheck source=test/cluster/lib/doctor.sh
. "$(dirname "$0")/lib/doctor.sh"
profile_without schema "it has a sequence and an event"
without_switch
test_begin
must with_plugin
must cluster_start 2
must examine 1
expect "without a need, only the step is named" ctl_json "[f['severity'] for f in j['findings'] if f['check'] == 'transparent'] == ['note']"
must sql 1 "CREATE DATABASE d; CREATE TABLE d.t (id SERIAL); CREATE SEQUENCE d.s INCREMENT BY 0;
    CREATE EVENT d.e ON SCHEDULE EVERY 1 DAY DO DO 1"

fix='run `lockstepctl set cluster.transparent=yes`'
advised transparent "AUTO_INCREMENT counts in steps of 2" "$fix"
advised transparent "There are sequences" "$fix"
advised transparent "There are events" "$fix"
must ctl_exits 0 1 set cluster.transparent=yes
cured
expect_same "ids are consecutive now" 1,2,3 "$(sql 2 "SET wsrep_sync_wait = 15; INSERT INTO d.t VALUES (), (), (); SELECT GROUP_CONCAT(id) FROM d.t")"

must sql 2 "FLUSH STATUS"
must sql 1 "SET wsrep_sync_wait = 15; INSERT INTO d.t VALUES ()"
must sql 2 "INSERT INTO d.t VALUES (100); CREATE TEMPORARY TABLE d.own (id SERIAL); INSERT INTO d.own VALUES ()"
must examine 1
expect "ids that one node generates are no finding" no_finding inserts
must ctl_exits 0 1 switchover node2
must sql 2 "INSERT INTO d.t VALUES ()"
must examine 1
expect "nor are those of the former writer" no_finding inserts
must ctl_exits 0 1 switchover node1
must restart_node 2
must sql 2 "INSERT INTO d.t VALUES ()"
advised inserts "on several nodes in the last 10 minutes: node1, node2" "Send all writes to the writer"
for i in 1 2; do must sql $i "FLUSH STATUS"; done
must sql 1 "INSERT INTO d.t VALUES ()"
cured

must sql 2 "SET wsrep_on = OFF; CREATE EVENT d.own ON SCHEDULE EVERY 1 DAY DO DO 1"
follow events "the writer lacks it" "CREATE OR REPLACE EVENT" sql 2 "CREATE OR REPLACE EVENT d.own ON SCHEDULE EVERY 1 DAY DO DO 1"
