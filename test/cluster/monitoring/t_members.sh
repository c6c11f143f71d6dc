# shellcheck shell=bash
# Every node shows every member's role, lag, version and addresses, and marks what is out of date. Two nodes share a
# name, and one name has quotes and is in Latin-1.
# shellcheck source=test/cluster/lib/rows.sh
. "$(dirname "$0")/lib/rows.sh"
test_begin
must with_plugin
must cluster_prepare 3
must node_start 1 --wsrep-new-cluster "--lockstep-health-port=$(node_health_port 1)" --lockstep-health-listen=127.0.0.1
node_launch 2 --wsrep-node-name=node1 --wsrep-node-incoming-address=127.0.0.1:0
node_launch 3 --wsrep-node-name=$'"k\xf6ln\''
must node_wait 2
must node_wait 3
must keys_table 1 t.k
must client 1 <"$LS_ROOT/plugin/status/views.sql"

# of NODE: an expression for that node's row.
of() { echo "[r for r in rows if r.get('sql_address') == '127.0.0.1:$(node_port "$1")'][0]"; }

for i in 1 2 3; do
    expect_rows "node$i shows one leader and two voters, all current" "$i" member \
        "sorted(r['role'] for r in rows) == ['leader', 'voter', 'voter'] and $(of "$i")['self'] and
         all(r['state'] == 'Synced' and r['reachable'] and not r['stale'] and not r['drained'] and r['lag'] == 0 and
             r['version'] == '$(status 1 lockstep_version)' and r['sync_ms'] > 0 and (r['self'] or r['rtt_ms'] > 0)
             for r in rows)"
done
expect_rows "the health port of the node that has one" 3 member \
    "$(of 1)['health_port'] == $(node_health_port 1) and 'health_port' not in $(of 2)"
expect_rows "a name in Latin-1 with quotes" 1 member "$(of 3)['name'] == '\"k\\xf6ln\\''"
expect_health "/health has the same rows" 1 \
    "len(last['member_rows']) == 3 and not last['members_stale'] and last['server_missing'] == '' and
     last['commit_latency']['count'] >= 2"
must health_start 2
expect_health "from the daemon too" 2 "len(last['member_rows']) == 3 and last['log_sync_ms'] > 0"
health_get 1 /metrics >"$LS_WORK/metrics"
expect_same "three members in the metrics" 3 "$(grep -c '^lockstep_member_state{' "$LS_WORK/metrics")"
expect_silent "and no series twice" eval "sed '/^#/d; s/ [^ ]*\$//' '$LS_WORK/metrics' | sort | uniq -d"

: >"$LS_WORK/disabled2"
expect_rows "a drained node, seen from another" 3 member "$(of 2)['drained'] and not $(of 1)['drained']"
rm "$LS_WORK/disabled2"
expect_rows "and undrained" 3 member "not $(of 2)['drained']"

must session_open lock 3
session lock "SET wsrep_sync_wait=15; LOCK TABLES t.k READ"
for k in 1 2 3 4 5; do must sql 1 "INSERT INTO t.k VALUES ('$k')"; done
for i in 1 2 3; do expect_rows "node$i shows the lag of node3" "$i" member "$(of 3)['lag'] == 5 and $(of 1)['lag'] == 0"; done
session_close lock
expect_rows "and its end" 2 member "$(of 3)['lag'] == 0"

# Stopped processes keep their connections open.
kill -STOP "$(node_pid 2)" "$(node_pid 3)"
expect_rows "without quorum every row is stale, and the silent nodes are unreachable" 1 member \
    "len(rows) == 3 and all(r['stale'] and (r['self'] or not r['reachable'] and r['silent_seconds'] >= 3) for r in rows)"
node_kill 2
node_kill 3
sql 1 "SHOW STATUS LIKE 'lockstep_members'" >"$LS_WORK/members"
expect "lockstep_members names them" grep -qa 'node1: unreachable (last known as Synced)' "$LS_WORK/members"
expect "and calls no node Synced" eval "! grep -qa ': Synced' '$LS_WORK/members'"
must wait_until 60 not_primary 1
expect_same "the view can be read with dirty reads" 3 \
    "$(sql 1 "SET wsrep_dirty_reads=ON, wsrep_sync_wait=0; SELECT SUM(stale) FROM lockstep.members")"
expect_health "/health says that they are stale" 1 "last['members_stale']"
expect_rows "the loss of quorum is an event" 1 event "any('no quorum' in r['text'] and r['level'] == 'warning' for r in rows)"

log_mark 2
node_launch 2 "--lockstep-health-port=$(node_health_port 1)" --lockstep-health-listen=127.0.0.1
expect "a server starts although its health port is taken" node_wait 2
expect "and says so" log_adds 2 'cannot start the health endpoint'
expect_rows "with a quorum the rows are current again" 1 member "len(rows) == 2 and not any(r['stale'] for r in rows)"
