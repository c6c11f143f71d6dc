# With server.patches=no, a node executes its asynchronous source's DDL after a CREATE TABLE ... SELECT. With log_bin it also follows
# with parallel workers, and without those it takes such a statement as rows. The source, node3, is no member.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/async_source.sh
. "$(dirname "$0")/lib/async_source.sh"
export LOCKSTEP_SERVER_PATCHES=no
test_begin
must cluster_start 2
must source_start 3
must source_follow slave_pos

# creates_and_goes_on WHEN TABLE BINLOG_FORMAT
creates_and_goes_on() {
    must sql 3 "SET binlog_format = $3; CREATE TABLE t.$2 (PRIMARY KEY (id)) SELECT * FROM t.n; CREATE TABLE t.after_$2 (id INT PRIMARY KEY)"
    must source_count 3
    each_is_applied_once "$1" 1 2
    expect_same "$1: node2 has both tables" "1 0" \
        "$(sql 2 "SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM t.$2; SELECT COUNT(*) FROM t.after_$2" | xargs)"
}
creates_and_goes_on "as a statement" a MIXED

must node_stop 1
must node_start 1 --log-bin=bin --log-slave-updates --slave-parallel-threads=4
creates_and_goes_on "with log_bin and workers" b MIXED
must sql 1 "STOP SLAVE; SET GLOBAL slave_parallel_threads = 0; START SLAVE"
creates_and_goes_on "with log_bin, as rows" c ROW
