# The backlog behind large transactions is bounded, and a writer without a successor that can commit stays the writer.
# shellcheck shell=bash source=test/cluster/lib/keeps_writer.sh
. "$(dirname "$0")/lib/keeps_writer.sh"
test_begin
proxied_cluster
batches() { sql 1 "SELECT MIN(n) FROM t.big"; }
limit_backlog() { for i in 2 3; do must sql $i "SET GLOBAL wsrep_provider_options = 'fc.backlog_limit=$1'"; done; }

say "  a purge job"
must hold 2 3
must sql 1 "UPDATE t.big SET n = 1; UPDATE t.big SET n = 2"
must commits 1 200
sql 1 "UPDATE t.big SET n = 3" &
job=$!
must wait_until 20 health_is 2 /replica 503
expect "other clients commit" commits 1 200
expect_same "while the next batch waits" 2 "$(batches)"
expect "the lag is a metric" wait_until 10 eval "health_get 2 /metrics | grep -qE '^lockstep_apply_lag_seconds [1-9]'"
limit_backlog 300
expect "above fc.backlog_limit, flow control pauses all" wait_until 10 shows 1 lockstep_flow_control_by 'node[23]'
limit_backlog 1000000

say "  no successor"
touch "$LS_WORK/disabled1"
sleep 2
expect "a drained writer stays" wait_until 3 health_is 1 /writer 200
rm "$LS_WORK/disabled1"
must sql 1 "SET GLOBAL wsrep_desync = ON"
sleep 2
expect "so does a desynced one" wait_until 3 health_is 1 /writer 200
must sql 1 "SET GLOBAL wsrep_desync = OFF"
expect "and it commits" commits 1 50

say "  the writer fails while the other nodes have a backlog"
rows=$(sql 1 "SELECT COUNT(*) FROM t.k")
node_kill 1
wait $job
must release 3
expect "the node that catches up becomes the writer" wait_until 30 uses 3
expect_same "and has every commit" "$rows" "$(sql 3 "SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM t.k")"
must release 2
must node_wait 2

must sql 3 "SET GLOBAL wsrep_reject_queries = ALL"
expect "a writer that rejects queries hands over" wait_until 20 uses 2
must sql 3 "SET GLOBAL wsrep_reject_queries = NONE"
expect "the nodes have the same rows" tables_equal "2 3" t.k t.big
