# A commit that is on its way when the node is cut off gets error 1180, with a text that says so and speaks of no stream.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must spaces_make 2
must cluster_start 2
must keys_table 1 t.k
must tables_equal "1 2" t.k
session_open app 2
must session app "BEGIN; INSERT INTO t.k VALUES ('in flight')"
must space_cut 2
session_send app COMMIT
session_answer app >"$LS_WORK/answer" 2>&1
expect "the outcome is unknown" grep -q "1180.*may or may not be committed" "$LS_WORK/answer"
