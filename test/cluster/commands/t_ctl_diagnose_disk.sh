# `diagnose` and its report need neither space in a server's tmpdir, nor quorum.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/apply_again.sh"
test_begin
must cluster_start_with_tmpdirs
must sql 1 "CREATE DATABASE t; CREATE TABLE t.c (id INT PRIMARY KEY, v LONGTEXT); INSERT INTO t.c VALUES (1, '')"
for name in holder waiter; do must session_open $name 3; done
holder=$(session holder "SELECT CONNECTION_ID()")
session holder "BEGIN; SELECT id FROM t.c WHERE id = 1 FOR UPDATE" >/dev/null
session_send waiter "SET wsrep_sync_wait = 0, innodb_lock_wait_timeout = 600; DELETE FROM t.c WHERE id = 1"
run_short "INSERT INTO t.c VALUES (2, CONCAT('marker', $LARGE))" 3
head -c 2M /dev/zero >"${LS_DISK[3]}/filler" 2>/dev/null

finds() { ctl_exits 1 "$1" diagnose --json && ctl_json "$2"; }
expect "a node with a full tmpdir names its blocker and its error" eventually finds 1 "[b.get('kill') for b in j['blockers']] ==
    ['KILL $holder'] and any('No space left' in w for n in j['nodes'] for w in n['waits'])"
must ctl_exits 0 3 diagnose --report "$LS_WORK/report.tar.gz"
tar -xzOf "$LS_WORK/report.tar.gz" --wildcards '*/1-node3/*' >"$LS_WORK/found"
expect "its report has its settings" grep -q '"log_bin": "ON"' "$LS_WORK/found"
expect "  and its log" grep -q 'Later commits on this node wait for it' "$LS_WORK/found"
expect "  and no row" eval "! grep marker '$LS_WORK/found'"
must enlarge 3
session holder ROLLBACK
session_answer waiter
must node_wait 3

must node_kill 1
must node_kill 2
expect "a node without quorum answers" eventually finds 3 "'sessions' in j['nodes'][0] and
    any('no primary component' in w for w in j['nodes'][0]['waits'])"
