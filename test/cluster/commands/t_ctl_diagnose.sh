# `diagnose` names the oldest blocker of row and metadata locks on any node, also on one that is stalled or has no connection
# left, and its KILL ends the wait. It says at which step commits are.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
test_begin
must with_plugin
must cluster_start 2
must sql 2 "SET GLOBAL time_zone = '+05:30'"
must keys_table 1 t.k
must sql 1 "CREATE TABLE t.c (id INT PRIMARY KEY, v TEXT); INSERT INTO t.c VALUES (1, ''), (2, '');
    CREATE USER plain@localhost$IDENTIFIED"
certain=True
[ "$(status 2 lockstep_server_mode)" = patched ] || certain=False

# finds NODE EXPRESSION: true of j, and of b, its first blocker.
finds() { ctl_exits 1 "$1" diagnose --json && ctl_json "(lambda b, j: $2)((j['blockers'] + [{}])[0], j)"; }
# follow: runs the first KILL where the text says.
follow() {
    local node statement
    read -r node statement < <(sed -n 's/.*To end it, run on node\([0-9]\): \(KILL [0-9]*\);.*/\1 \2/p' "$LS_WORK/ctl.out")
    session "admin$node" "$statement"
}
for i in 1 2; do must session_open admin$i $i; done

expect "an idle cluster has no finding" ctl_exits 0 1 diagnose
expect "  and says so" ctl_said '^No client waits for a lock\.$'
expect "  and that nothing is slow" ctl_said '^Nothing is slow now\.$'
load_start a 1 t.k
sees_commits() { ctl_exits 0 2 diagnose && ctl_said '^node1 commits [0-9]+ transactions a second' && ctl_said '%  waiting for a quorum'; }
expect "under load it shows the steps of another node's commits" eventually sees_commits
is_calm() { sees_commits && ctl_said '^Nothing is slow now' && ! grep -iE 'flow control|: see ' "$LS_WORK/ctl.out"; }
expect "  and names no cause while they are fast" eventually is_calm

say "  node2 triggers flow control"
must ctl_exits 0 2 set --temporary fc.time_limit=PT0S
must session_open reader 2
session reader "SET wsrep_sync_wait = 0; LOCK TABLES t.k READ"
expect "node1 has measured the pause" eventually finds 1 "j['nodes'][0]['commits']['flow_control'] and not j['calm']"
expect "  and says so" eval "ctl_exits 1 1 diagnose && ctl_said '^  Flow control has paused this node' && ! grep 'Nothing is slow' '$LS_WORK/ctl.out'"
session reader "UNLOCK TABLES"
must ctl_exits 0 2 set --temporary fc.time_limit=PT5S
load_stop a

say "  an idle transaction on node2 holds a row"
for name in old young w1 w2 w3 w4; do must session_open $name 2; done
old=$(session old "SELECT CONNECTION_ID()")
session old "BEGIN; UPDATE t.c SET v = 'marker' WHERE id = 1"
for name in w1 w2 w3; do session_send $name "SET innodb_lock_wait_timeout = 600; UPDATE t.c SET v = 'marker' WHERE id = 1"; done
expect "node1 names it" eventually finds 1 "(b.get('node'), b.get('connection'), b.get('account'), b.get('state'), b.get('waiters'),
    b.get('kill')) == ('node2', $old, 'root@localhost', 'idle', 3, 'KILL $old') and 2 <= b['age_seconds'] < 600 and
    b['locks'] == [{'kind': 'row', 'table': 't.c'}] and b['waiter_statement'] == 'UPDATE t.c SET v = ? WHERE id = ?'"
expect "status points to it" eval "ctl_exits 0 1 status && ctl_said '^3 clients wait for row locks on node2: .*lockstepctl diagnose'"
session young "BEGIN; SELECT id FROM t.c WHERE id = 2 LOCK IN SHARE MODE" >/dev/null
session_send w4 "SET innodb_lock_wait_timeout = 600; DELETE FROM t.c WHERE id = 2"
expect "a younger one, which has only read, comes second" eventually finds 1 "b.get('connection') == $old and
    [x['waiters'] for x in j['blockers']] == [3, 1]"
session young ROLLBACK
session_answer w4

say "  node2 has no connection left"
must session_open last 2
session last "SET GLOBAL max_connections = 10"
extra=0
while sql 2 "DO 1" 2>/dev/null && [ $extra -lt 10 ]; do
    must session_open "extra$((++extra))" 2
    session "extra$extra" "DO 1"
done
must eval "! sql 2 'DO 1' 2>/dev/null"
expect "node1 says where to ask" finds 1 "'Run this command on that machine' in j['nodes'][1]['error']"
expect "node2's machine gets the answer" finds 2 "b.get('kill') == 'KILL $old' and b['waiters'] == 3 and b['account'] == 'root@localhost'
    and 2 <= b['longest_wait_seconds'] < 600 and not any('error' in n for n in j['nodes'])"
must ctl_exits 1 2 diagnose
expect "  without a literal" eval "! grep marker '$LS_WORK/ctl.out'"
expect_silent "the KILL is accepted" follow
for name in w1 w2 w3; do expect_silent "  and $name goes on" session_answer $name; done
session last "SET GLOBAL max_connections = 100"

say "  LOCK TABLES on node2 stalls its appliers"
young=$(session young "SELECT CONNECTION_ID()")
session young "LOCK TABLES t.k READ"
must sql 1 "INSERT INTO t.k VALUES ('marker')"
expect "node1 names it" eventually finds 1 "(b.get('node'), b.get('kill'), b.get('certain'), b.get('blocks_replication')) ==
    ('node2', 'KILL $young', $certain, True) and b['locks'] == [{'kind': 'metadata', 'table': 't.k'}]"
expect "so does the stalled node" eventually finds 2 "b.get('kill') == 'KILL $young' and j['nodes'][0]['waits']"
must ctl_exits 1 1 diagnose
expect_silent "the KILL is accepted" follow
expect "  and the nodes are equal" tables_equal "1 2" t.k t.c

client 1 --user=plain -e "/* lockstep activity */ SELECT * FROM information_schema.SESSION_STATUS;
    /* lockstep log */ SELECT * FROM information_schema.SESSION_STATUS" --comments >"$LS_WORK/seen"
expect "an ordinary account gets neither list" eval "grep -q LOCKSTEP_VERSION '$LS_WORK/seen' && ! grep -E 'LOCKSTEP_(ACTIVITY|LOG)_ROW' '$LS_WORK/seen'"

must node_stop 2
expect "a missing node is named in one sentence" eventually eval "ctl_exits 1 1 diagnose && ctl_said '^node2 is missing: '"
