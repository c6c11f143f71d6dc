# shellcheck shell=bash disable=SC2016 # backticks are doctor's
# doctor names the step of ids and what else needs cluster.transparent, and its advice works, also from an older format.
# shellcheck source=test/cluster/doctor.sh
. "$(dirname "$0")/doctor.sh"
node_options "cluster.format=7"
profile_without schema "it has a sequence and an event"
test_begin
must with_plugin
must cluster_start 2
must examine 1
expect "without a need, only the step is named" ctl_json "[f['severity'] for f in j['findings'] if f['check'] == 'transparent'] == ['note']"
must sql 1 "CREATE DATABASE d; CREATE TABLE d.t (id SERIAL); CREATE SEQUENCE d.s INCREMENT BY 0; CREATE TABLE d.m (id INT) ENGINE=MyISAM;
    CREATE EVENT d.e ON SCHEDULE EVERY 1 DAY DO DO 1"

fix='run `lockstepctl upgrade-format` and `lockstepctl set cluster.transparent=yes`'
advised transparent "AUTO_INCREMENT counts in steps of 2" "$fix"
advised transparent "There are sequences" "$fix"
advised transparent "There are events" "$fix"
advised transparent "creates MyISAM, Aria or MEMORY tables" "$fix"
must ctl_exits 0 1 upgrade-format --yes
must ctl_exits 0 1 set cluster.transparent=yes
cured
expect_same "ids are consecutive now" 1,2,3 "$(sql 2 "SET wsrep_sync_wait = 15; INSERT INTO d.t VALUES (), (), (); SELECT GROUP_CONCAT(id) FROM d.t")"
