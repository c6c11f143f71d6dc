# After DDL on a small table the scrub compares it soon, also while it still reads a large one that was altered before.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/scrub.sh"
test_begin
must with_plugin
must cluster_start 2
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE large (id INT PRIMARY KEY); INSERT INTO large SELECT seq FROM seq_1_to_50000"
must sql 1 "ANALYZE TABLE t.large" >/dev/null
scrub_start 1 --chunk-rows=1 --duty=10 --exclude mysql --position-file="$LS_WORK/position"
reads_large() { status_has "s.get('recent', {}).get('name') == 'large'"; }
must eventually reads_large

must sql 2 "CREATE TABLE t.tiny (id INT PRIMARY KEY); SET wsrep_on = OFF; INSERT INTO t.tiny VALUES (1)"
must sql 1 "ALTER TABLE t.tiny ADD n INT"
expect "the stray row is reported" is_known tiny
expect "before the large table is done" reads_large
position=$(cat "$LS_WORK/position")
has_moved() { [ "$(cat "$LS_WORK/position")" != "$position" ]; }
expect "with which the scrub goes on" eventually has_moved
must scrub_stop 1
