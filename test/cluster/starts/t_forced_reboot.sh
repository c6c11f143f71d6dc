# A forced node commits and is rebooted. The other two, of which one is the tiebreaker, start before it and wait for it.
# shellcheck shell=bash source=test/cluster/lib/start.sh
. "$(dirname "$0")/lib/start.sh"
test_begin
must cluster_start 3
must keys_table 1 t.k
node_kill 3
must cluster_wait_size 2 1 2
must write 1 before 10
node_kill 2
expect "the advice to force says what to do with the missing nodes" \
    wait_until 60 log_says 1 "set pc.bootstrap=yes.*Start a missing node only while it can reach the new primary component"
must sql 1 "SET GLOBAL wsrep_provider_options='pc.bootstrap=1'"
must node_wait 1
must write 1 forced 10
must node_stop 1

log_mark 2 3
for i in 2 3; do node_launch "$i"; done
has_decided() { log_adds 2 "can break the tie" || node_is_synced 2; }
must wait_until 90 has_decided
expect "node2 states how long it waits" log_adds 2 "Node node3 can break the tie, but this node first waits up to 30 s"
sleep 5 # several election timeouts
for i in 2 3; do expect "node$i does not serve" runs_unsynced "$i"; done
must node_start 1
for i in 2 3; do must node_wait "$i"; done
expect_same "all nodes have the forced commits" "20 20 20" "$(rows 1) $(rows 2) $(rows 3)"

node_kill 1
must cluster_wait_size 2 2 3
for i in 2 3; do node_kill "$i"; done
for i in 1 2; do node_launch "$i" "$(with_option "$i" pc.wait_prim_timeout=PT30S)"; done
for i in 1 2; do expect "with a limited start, node$i serves before its time is over" node_wait "$i"; done
