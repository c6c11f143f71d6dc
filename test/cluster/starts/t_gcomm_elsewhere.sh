# The write-set log is on a disk of its own (gcache.dir), and a server loses the one with its database. Started
# empty with gcomm:// it founds no cluster beside the living one, though its log is still there.
. "$(dirname "$0")/lib.sh"
test_begin
NODES=3
must mkdir "$LS_WORK/log1"
server_owns "$LS_WORK/log1"
NODE_OPTIONS="gcache.dir=$LS_WORK/log1" must node_prepare 1
for n in 2 3; do must node_prepare $n; done
must node_start 1 --wsrep-new-cluster
for n in 2 3; do must node_start $n; done
must keys_table 1 t.k
must sql 1 "INSERT INTO t.k VALUES ('kept')"
uuid=$(status 2 wsrep_cluster_state_uuid)
must node_stop 1
NODE_OPTIONS="gcache.dir=$LS_WORK/log1" must node_wipe 1
must sed -i 's#^wsrep-cluster-address=.*#wsrep-cluster-address=gcomm://#' "$(node_dir 1)/my.cnf"
node_launch 1
expect "it founds no cluster" ends_within 60 1
expect "its log has commits, so it is told to join" log_says 1 "would be lost.*join that cluster if it is running"
discard=$(grep -o 'log.discard=[0-9a-f:-]*' "$(node_log 1)" | tail -n 1)
must sed -i "s#gcache.dir=#$discard;&#" "$(node_dir 1)/my.cnf"
node_launch 1
expect "nor does it when they may be discarded" ends_within 60 1
expect "and says whose there is" log_says 1 "from this empty node: node[23] at"
NODE_OPTIONS="gcache.dir=$LS_WORK/log1" must node_configure 1
must node_start 1
expect "with the addresses of the others it joins them" cluster_wait_size 3 1 2 3
expect_same "in their history" "$uuid" "$(status 1 wsrep_cluster_state_uuid)"
expect_same "and has their data" kept "$(sql 1 "SELECT k FROM t.k WHERE k = 'kept'")"
