# shellcheck shell=bash
# A large transaction whose files do not fit on the log's disk gets an error that says so, and no node leaves. A node
# that has space only for its log holds another node's write-set in memory.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/large.sh"
[ "$(id -u)" = 0 ] || die "this test mounts a small file system and needs root"
test_begin
small=$LS_WORK/small
trap 'rc=$?; umount -l "$small" 2>/dev/null; (exit $rc); test_end' EXIT
NODES=2
must mkdir "$small"
must mount -t tmpfs -o size=400m lockstep-log "$small"
server_owns "$small"
must node_prepare 1
NODE_OPTIONS="gcache.size=16M;gcache.dir=$small" must node_prepare 2
must cluster_launch
must large_table 1
must sql 1 "CREATE TABLE t.narrow (id INT PRIMARY KEY, a INT UNIQUE, b INT UNIQUE, c INT UNIQUE)"
must tables_equal "1 2" t.w
log_mark 1 2

lacks_space() { "$@" 2>&1 | grep -q "^ERROR 1105 .*disk of this node's write-set log has no space"; }
must disk_fill "$small" $((140 << 10))
expect "rows that get no file are refused" lacks_space large_insert 2 1 40
expect "so are keys" lacks_space sql 2 "INSERT INTO t.narrow SELECT seq, seq, seq, seq FROM t.seq_1_to_450000"
expect "a smaller transaction commits from memory" large_insert 2 2 8
must disk_clear "$small"
must disk_fill "$small" $((190 << 10))
expect "a write-set whose copy gets no file is refused" lacks_space large_insert 2 3 40
expect "the other node commits it" large_insert 1 4 40
expect "  and both have it" tables_equal "1 2" t.w t.narrow
expect "  through memory" log_adds 2 "is held in memory instead of a file"

must disk_clear "$small"
must disk_fill "$small" $(((3 * 40 + 128 + 8) << 10))
expect "with the space that the error names, it commits" large_insert 2 5 40
expect_same "only the committed rows are there" "2,4,5" "$(sql 1 "SET wsrep_sync_wait=15; SELECT GROUP_CONCAT(DISTINCT round) FROM t.w")"
expect "no node has left" eval "! log_adds 1 'New COMPONENT' && cluster_wait_size 2 1 2"
