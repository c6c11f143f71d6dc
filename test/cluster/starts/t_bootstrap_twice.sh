# A lone server dies with a long transaction that only the write-set log has on disk, and dies again while it applies
# that. Each time it is bootstrapped; nothing is lost, and it stays the same cluster.
. "$(dirname "$0")/lib.sh"
test_begin
NODES=1
NODE_CNF="innodb-flush-log-at-timeout=10"
must cluster_start 1
must keys_table 1 t.k
must sql 1 "CREATE TABLE t.b (i INT PRIMARY KEY, c CHAR(50)) ENGINE=InnoDB; INSERT INTO t.k VALUES ('first')"
must sleep 11 # what is above is on disk then; what is below is not
must sql 1 "INSERT INTO t.b SELECT seq, 'x' FROM t.seq_1_to_300000; INSERT INTO t.k VALUES ('last')"
uuid=$(status 1 wsrep_cluster_state_uuid)
node_kill 1
log_mark 1
node_launch 1 --wsrep-new-cluster
must wait_until 60 log_adds 1 "setting initial position"

node_kill 1
must node_start 1 --wsrep-new-cluster
expect_same "the same cluster" "$uuid" "$(status 1 wsrep_cluster_state_uuid)"
expect_same "with all rows" 300000 "$(sql 1 "SELECT COUNT(*) FROM t.b")"
expect_same "also the last" last "$(sql 1 "SELECT k FROM t.k WHERE k = 'last'")"

# Once more, as a container starts it: with its configuration alone.
must sql 1 "INSERT INTO t.b SELECT seq, 'y' FROM t.seq_300001_to_310000"
node_kill 1
must rm "$(node_dir 1)/started"
must node_start 1 --wsrep-new-cluster
expect_same "without a position, too, it is the same cluster" "$uuid" "$(status 1 wsrep_cluster_state_uuid)"
expect_same "and has all rows" 310000 "$(sql 1 "SELECT COUNT(*) FROM t.b")"
