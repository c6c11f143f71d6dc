# shellcheck shell=bash
# A node keeps its UUID over a restart. The view that readmits it ends its streams and no others, although its members
# are those of the view before, and the node's transaction ids may then begin again.
# shellcheck source=test/cluster/lib/streams.sh
. "$(dirname "$0")/lib/streams.sh"
test_begin
NODE_OPTIONS="evs.suspect_timeout=PT60S;evs.inactive_timeout=PT90S;"
must spaces_make 3
must cluster_start 3
must streams_table
must stream_open lives 1
must stream_open dies 2
must wait_until 10 has_fragments 6 "1 2 3"

view=$(status 1 wsrep_cluster_conf_id)
must space_cut 2 # or its closed port would have it removed
node_kill 2
log_mark 2
node_launch 2
must wait_until 30 log_adds 2 "Shifting CLOSED -> OPEN"
must space_mend 2
must node_wait 2
expect_same "one view has readmitted it" $((view + 1)) "$(status 1 wsrep_cluster_conf_id)"
expect "only the stream of the node that lives is left" has_fragments 3 "1 2 3"
expect "the rows of the other one are free" sql 3 "SET innodb_lock_wait_timeout=5; INSERT INTO t.s (trx, n) VALUES ('dies', 1)"
must stream_finish lives
expect "the stream that lives commits" answers lives COMMIT
expect "with all its rows" has_rows lives 5 "1 2 3"

# All crash with streams open, and one node stays away: the first view readmits some and removes another.
for i in 1 2 3; do must stream_open "open$i" "$i"; done
must stream_open whole 1
must stream_finish whole
must answers whole COMMIT
for i in 1 2 3; do node_kill "$i"; done
for i in 1 2; do node_launch "$i"; done
for i in 1 2; do must node_wait "$i"; done
must node_start 3
expect "what was acknowledged is whole" has_rows whole 5 "1 2 3"
for i in 1 2 3; do expect "the stream of node$i has left no row" has_rows "open$i" 0 "1 2 3"; done
streams_are_over "1 2 3"
