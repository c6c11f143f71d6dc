# shellcheck shell=bash
# Members beside a node of the last release and an arbitrator, and on a node that was voted out.
# shellcheck source=test/cluster/rows.sh
. "$(dirname "$0")/rows.sh"
profile_without log_key "the old release has no such option"
test_begin
must "$LS_ROOT/scripts/build-release" 4fc6e78
must install -m 644 "$LS_ROOT/build/releases/4fc6e78/liblockstep.so" "$LS_WORK/old.so"
must with_plugin
must cluster_prepare 3
must node_start 1 "--wsrep-provider=$LS_WORK/old.so" --wsrep-new-cluster
for i in 2 3; do node_launch "$i"; done
for i in 2 3; do must node_wait "$i"; done
must arbitrator_launch 4
must wait_until 60 arbitrator_counts 4 2
must sql 1 "CREATE DATABASE t; CREATE TABLE t.r (id INT PRIMARY KEY, v INT); INSERT INTO t.r VALUES (1, 0)"
must tables_equal "1 2 3" t.r

named() { echo "[r for r in rows if r['name'] == '$1'][0]"; }

expect_rows "the old node is reachable, and what it does not report is left out" 2 member \
    "$(named node1)['reachable'] and not $(named node1)['stale'] and $(named node1)['rtt_ms'] > 0 and
     $(named node1)['sql_address'] == '127.0.0.1:$(node_port 1)' and
     not {'version', 'drained', 'sync_ms'} & set($(named node1))"
expect_rows "the new one reports" 2 member "$(named node3)['lag'] == 0 and $(named node3)['format_supported'] >= 3"
expect_rows "the arbitrator has a version, but no lag and no SQL address" 2 member \
    "$(named arbitrator4)['role'] == 'arbitrator' and 'version' in $(named arbitrator4) and
     not {'lag', 'sql_address'} & set($(named arbitrator4))"
expect "the old node is sent nothing that it does not know" eval '! log_says 1 "sent invalid data"'
expect_silent "the plugin shows no rows with the old provider" rows_of 1 member
expect_same "but its variables" 4 "$(status 1 lockstep_cluster_size)"

must sql 3 "SET SESSION wsrep_on=OFF; DELETE FROM t.r"
must sql 2 "UPDATE t.r SET v = 1"
expect_rows "a node that was voted out shows its error, and nothing as current" 3 member \
    "$(named node3)['state'] == 'Error' and all(r['stale'] for r in rows)"
expect_rows "the other nodes drop it" 2 member "len(rows) == 3 and not any(r['stale'] for r in rows)"
expect_rows "its events have the reason" 3 event "any('This node is inconsistent' in r['text'] for r in rows)"
expect_rows "and theirs the vote and the view" 2 event \
    "any(r['kind'] == 'vote' for r in rows) and any(r['text'].endswith('; node3 left') for r in rows)"
