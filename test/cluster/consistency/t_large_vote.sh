# shellcheck shell=bash
# With an encrypted log, the server cannot copy a large write-set that meets an error to its file GRA_*.log. The write-set
# still ends as a small one does.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/large.sh
. "$(dirname "$0")/lib/large.sh"
test_begin
must with_log_key
must cluster_start 3
must large_table 1
must large_insert 1 1 24
must tables_equal "1 2 3" t.w
half=$((12 * ROWS_PER_MIB))

must sql 2 "SET wsrep_on = OFF; DELETE FROM t.w WHERE id = 1"
must sql 1 "DELETE FROM t.w WHERE id <= $half"
expect "a node that lacks a deleted row commits the rest" has_large_rows 2 1 12
must sql 2 "SET wsrep_on = OFF; DELETE FROM t.w WHERE id = $half + 1"
must sql 1 "SET wsrep_trx_fragment_unit = 'bytes', wsrep_trx_fragment_size = 10 << 20; DELETE FROM t.w"
expect "  also in a stream" tables_equal "1 2 3" t.w
expect "  and stays" cluster_wait_size 3 1 2 3

must sql 3 "SET wsrep_on = OFF; INSERT INTO t.w VALUES (2, 1, '')"
must large_insert 1 2 12
expect "a node that has a duplicate is voted out" cluster_wait_size 2 1 2
expect "  and does not try again" eval "! log_says 3 'It is applied again'"
expect "the others have the rows" has_large_rows 2 2 12
