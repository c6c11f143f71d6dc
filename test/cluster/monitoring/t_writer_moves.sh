# HAProxy drops no new connection when planned moves of the writer follow each other at once, or when it learns of one late.
# shellcheck shell=bash source=test/cluster/lib/keeps_writer.sh
. "$(dirname "$0")/lib/keeps_writer.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
test_begin
proxied_cluster
must ctl_exits 0 1 switchover node1

# No client waits for the one before, so some arrive in every gap.
connect() {
    while [ -d "$LS_WORK" ] && [ ! -e "$LS_WORK/enough" ]; do
        through 3306 -e "SELECT @@wsrep_node_name" >>"$LS_WORK/served" 2>>"$LS_WORK/errors" &
        sleep 0.1
    done
    wait
}
connect &
clients=$!

for to in 2 3 1 2 3 1 2 3 1; do
    must ctl_exits 0 1 switchover node$to
done
touch "$LS_WORK/disabled1"
must wait_until 20 health_is 1 /writer 503
rm "$LS_WORK/disabled1"
must wait_until 30 uses 1
sleep 3
expect_silent "no client has an error in quick moves" cat "$LS_WORK/errors"

# HAProxy's check of the new writer is answered 2 s after the move.
: >"$LS_WORK/errors"
must sql 1 "SET GLOBAL wsrep_provider_options = 'cluster.writer=$(status 2 wsrep_gcomm_uuid)'"
kill -STOP "${LS_PID[health2]}"
sleep 2.2
kill -CONT "${LS_PID[health2]}"
must wait_until 30 uses 2
touch "$LS_WORK/enough"
wait $clients
expect_silent "nor in a slow one" cat "$LS_WORK/errors"
expect_same "each node has served clients" "node1 node2 node3" "$(sort -u "$LS_WORK/served" | xargs)"
