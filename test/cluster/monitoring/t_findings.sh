# What status warns of is in /health and in the metrics too, and status names the real cause and the right cure.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/scrub.sh"
NODE_CNF=event-scheduler=ON
without_switch
test_begin
must with_plugin
must cluster_start 3
must health_start 3
must sql 1 "CREATE DATABASE t; CREATE TABLE t.queue (id INT PRIMARY KEY); CREATE EVENT t.nightly ON SCHEDULE EVERY 1 DAY DO DO 1"
has_metric() { health_get 3 /metrics | grep -qxF "$1"; }
status_says() { ctl_exits 1 1 status && ctl_said "$1"; }
must eventually ctl_exits 0 1 switchover node2
expect "status names the writer" eventually eval "ctl_exits 0 3 status && ctl_said '^node2 +writer +Synced'"
expect "and no leader" eval "! grep -q leader $LS_WORK/ctl.out"
must ctl_exits 0 1 switchover node1
expect "it says why the writer has moved" eventually eval "ctl_exits 0 3 status && ctl_said '^node1 is the writer: .+'"
must ctl_exits 0 1 switchover --any
for i in 1 2 3; do must session_open idle$i 2; done
has_connections() { health_get 3 /health | jq -e '.member_rows[] | select(.name == "node2") | .connections == 3' >/dev/null; }
expect "a node knows the connections of another" eventually has_connections
scrub_start 1 --exclude mysql --exclude sys

must sql 2 "SET wsrep_sync_wait = 15; SET wsrep_on = OFF; ALTER EVENT t.nightly ENABLE"
expect "an event that runs twice is in a third node's metrics" eventually has_metric 'lockstep_problems{code="event",level="warning"} 1'
expect "which is not healthy" has_metric 'lockstep_healthy 0'
expect "and in its report" eval "health_get 3 /health | grep -q 'An event runs on several nodes'"
must sql 1 "ALTER EVENT t.nightly ENABLE"
expect "status does not repeat the older finding" eventually eval "ctl_exits 0 1 status && ! grep -q event $LS_WORK/ctl.out"
expect "which ends" eventually has_metric 'lockstep_healthy 1'
must scrub_stop 1

must session_open reader 1
must session reader "LOCK TABLES t.queue READ"
must sql 2 "TRUNCATE t.queue"
expect "DDL that waits for a lock names the connection" eventually status_says "node1: waits for a lock in TRUNCATE t.queue: .*lock of connection [0-9]+"
expect "and does not advise lockstepctl alter" eval "! grep -q 'lockstepctl alter' $LS_WORK/ctl.out"
must session reader "UNLOCK TABLES"
must eventually ctl_exits 0 1 status

node_kill 2
node_kill 3
must eventually status_says "no quorum"
must eventually ctl_exits 0 1 recover --yes
expect "recover says to rebuild the lost nodes" ctl_said "Rebuild .*node3"
expect "and so does status" eventually status_says "node3: is missing: .*Rebuild it"
