# shellcheck shell=bash
# Members beside an arbitrator, and on a node that was voted out.
# shellcheck source=test/cluster/lib/rows.sh
. "$(dirname "$0")/lib/rows.sh"
test_begin
must with_plugin
must cluster_start 3
must arbitrator_launch 4
must wait_until 60 arbitrator_counts 4 2
must sql 1 "CREATE DATABASE t; CREATE TABLE t.r (id INT PRIMARY KEY, v INT); INSERT INTO t.r VALUES (1, 0)"
must tables_equal "1 2 3" t.r

named() { echo "[r for r in rows if r['name'] == '$1'][0]"; }

expect_rows "a node reports" 2 member "$(named node3)['lag'] == 0 and $(named node3)['format_supported'] >= 10"
expect_rows "the arbitrator has a version, but no lag and no SQL address" 2 member \
    "$(named arbitrator4)['role'] == 'arbitrator' and 'version' in $(named arbitrator4) and
     not {'lag', 'sql_address'} & set($(named arbitrator4))"

must sql 3 "SET SESSION wsrep_on=OFF; DELETE FROM t.r"
must sql 2 "UPDATE t.r SET v = 1"
expect_rows "a node that was voted out shows its error, and nothing as current" 3 member \
    "$(named node3)['state'] == 'Error' and all(r['stale'] for r in rows)"
expect_rows "the other nodes drop it" 2 member "len(rows) == 3 and not any(r['stale'] for r in rows)"
expect_rows "its events have the reason" 3 event "any('This node is inconsistent' in r['text'] for r in rows)"
expect_rows "and theirs the vote and the view" 2 event \
    "any(r['kind'] == 'vote' for r in rows) and any(r['text'].endswith('; node3 left as inconsistent') for r in rows)"
