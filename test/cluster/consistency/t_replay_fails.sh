# A transaction that the order lets through and that nobody can apply: the server gives different keys for 'ß' and 'ss', which are equal here.
# It counts nowhere, its client is told so, and no server leaves.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/../../scripts/lib/session.sh"
THREADS=1
test_begin
must cluster_start 3
must sql 1 "CREATE DATABASE t; CREATE TABLE t.held (id INT PRIMARY KEY); CREATE TABLE t.k (v INT PRIMARY KEY, k VARCHAR(9) COLLATE latin1_german2_ci UNIQUE)"
must tables_equal "1 2 3" t.held t.k

# What node 1 writes waits on node 2 until node 2 has written, too.
must session_open lock 2
session lock "LOCK TABLES t.held WRITE"
must sql 1 "INSERT INTO t.held VALUES (1); INSERT INTO t.k VALUES (1, 'ss')"
sql 2 "SET wsrep_sync_wait = 0; INSERT INTO t.k VALUES (2, _latin1 X'DF')" >"$LS_WORK/answer" 2>&1 &
writer=$!
expect "node 1 has the order of both" wait_until 10 log_says 1 "vote on"
session_close lock
wait "$writer"
expect "the client of the second is told that it did not commit" grep -qE '^ERROR (1213|1062) ' "$LS_WORK/answer"
expect "all stay" cluster_wait_size 3 1 2 3
expect "the same rows everywhere" tables_equal "1 2 3" t.held t.k
expect_same "those of the first" "ss 1" "$(sql 2 "SELECT GROUP_CONCAT(k, ' ', v) FROM t.k")"
expect "node 2 takes writes" sql 2 "INSERT INTO t.k VALUES (3, 'b')"
expect "which are everywhere" tables_equal "1 2 3" t.k
