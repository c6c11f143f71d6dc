# shellcheck shell=bash
# A node that is stopped while it is stalled in DDL, and while a client's commit waits behind that, returns by IST.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/apply_again.sh"
test_begin
[ "${PATCHES:-}" != no ] || test_skip "a node without patches executes nothing again"
must cluster_start_with_tmpdirs innodb-sort-buffer-size=64K
must keys_table 1 t.k
must sql 1 "CREATE TABLE t.b (id INT PRIMARY KEY, s CHAR(200)) CHARSET latin1; INSERT INTO t.b SELECT seq, REPEAT(MD5(seq), 6) FROM t.seq_1_to_10000"
must tables_equal "1 2 3" t.b
must resize 256k 3
must sql 1 "ALTER TABLE t.b ADD KEY (s)"
must wait_until 30 log_says 3 "It is applied again"
sql 3 "SET wsrep_sync_wait = 0; INSERT INTO t.k VALUES ('behind')" 2>/dev/null &
is_ordered() { [ -n "$(sql 1 "SELECT k FROM t.k")" ]; }
must wait_until 20 is_ordered
must node_stop 3
must enlarge 3
must unlink_caches 1 2 3
log_mark 3
must node_start 3
expect "it needs no SST" came_back_by_ist 3
expect "  and has the commit" tables_equal "1 2 3" t.k
expect_same "  and the index" 1 "$(sql 3 "SELECT COUNT(*) FROM information_schema.STATISTICS WHERE TABLE_NAME = 'b' AND INDEX_NAME = 's'")"
