# One of three servers is down while the others go on, then one of those is gone for good and the last one waits. The first one
# comes back and is told to found the cluster: what the one that waits has acknowledged is not given up for that.
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 3
must keys_table 1 t.k
must tables_equal "1 2 3" t.k
must node_kill 1
must cluster_wait_size 2 2 3
must sql 2 "INSERT INTO t.k VALUES ('acknowledged')"
must node_kill 3
waits() { [ "$(status 2 wsrep_cluster_status)" = non-Primary ]; }
must wait_until 30 waits
must sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' "$(node_dir 1)/data/grastate.dat"
node_launch 1 --wsrep-new-cluster
expect "the one that lacks it founds no cluster" ends_within 60 1
expect "and says where to do that" log_says 1 "Not bootstrapping the cluster: node2 at .* has newer data"
must sql 2 "SET GLOBAL wsrep_provider_options='pc.bootstrap=1'"
must node_start 1
expect "there it works" cluster_wait_size 2 1 2
expect_same "and nothing is lost" acknowledged "$(sql 1 "SELECT k FROM t.k")"
