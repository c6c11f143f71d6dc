# shellcheck shell=bash
# A node's tmpdir holds one large transaction, but not two. No later commit keeps the space from an earlier one.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/apply_again.sh"
test_begin
must cluster_start_with_tmpdirs
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE first (id INT PRIMARY KEY, b LONGBLOB); CREATE TABLE second LIKE first"
must tables_equal "1 2 3" t.second
must resize 3m 2 3
all_have_both() { for i in 1 2 3; do [ "$(sql_within 20 $i "SET wsrep_sync_wait = 15; SELECT COUNT(*) FROM t.first, t.second")" = 1 ] || return 1; done; }

# The first write-set waits for a table, until a client of node 2 and an applier of node 3 have had time for the second.
for i in 2 3; do
    must session_open "holder$i" $i
    must is_silent session "holder$i" "SET wsrep_on = OFF; LOCK TABLES t.first READ"
done
must session_open writer 2
must is_silent session writer "BEGIN; INSERT INTO t.second VALUES (1, $LARGE)"
must sql 1 "INSERT INTO t.first VALUES (1, $LARGE)"
session_send writer COMMIT
is_ordered() { [ "$(sql 1 "SELECT COUNT(*) FROM t.second")" = 1 ]; }
must wait_until 20 is_ordered
sleep 1
for i in 2 3; do must is_silent session "holder$i" "UNLOCK TABLES"; done
must all_have_both
expect_silent "the client gets its OK" session_answer writer
expect_same "  after a replay" 1 "$(status 2 wsrep_local_replays)"
expect "the other node's appliers have taken turns" eval '! log_says 3 "It is applied again"'
