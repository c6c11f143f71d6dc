# A restored copy that is started with the name and the addresses of its old cluster stays apart from that.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
test_begin
must cluster_start 1
on() { PATH=$(server_path) "$(ctl_program)" --defaults-file="$(node_dir 1)/my.cnf" "$@" </dev/null; }
must sql 1 "CREATE DATABASE t; CREATE TABLE t.a (i INT PRIMARY KEY); INSERT INTO t.a VALUES (1)"
must sql 1 "CREATE DATABASE other"
must exits_with 0 on --user=app --socket="$(node_dir 1)/sock" backup "$LS_WORK/archive"
mkdir "$(node_dir 2)"
NODES=2 node_configure 2
touch "$(node_dir 2)/started" # as under systemd, InnoDB is asked for its position
server_owns "$(node_dir 2)"
must exits_with 0 on restore "$LS_WORK/archive" --datadir "$(node_dir 2)/data" --to latest --yes
must sql 1 "DROP TABLE t.a"

node_launch 2
expect "it keeps its data" wait_until 60 log_says 2 "Not joining node .* it is in another cluster"
node_kill 2
must mv "$(node_dir 2)/data/grastate.dat" "$LS_WORK"
node_launch 2
expect "even without grastate.dat it refuses to join" wait_until 60 log_says 2 "was restored from the cluster that it is about to join"
expect "and exits" wait_until 30 eval "! node_alive 2"
node_kill 2
must mv "$LS_WORK/grastate.dat" "$(node_dir 2)/data"
expect "the old cluster is as before" cluster_wait_size 1 1
node_launch 2 --wsrep-new-cluster
expect "the copy is not bootstrapped under that name" wait_until 60 log_says 2 "For a separate cluster, set another wsrep_cluster_name"
must wait_until 30 eval "! node_alive 2"
node_kill 2
expect "but under another one" node_start 2 --wsrep-new-cluster --wsrep-cluster-name=copy
expect_same "with its data" 1 "$(sql 2 "SELECT i FROM t.a")"
must sql 1 "CREATE TABLE t.later (i INT PRIMARY KEY)"
expect_same "and they stay apart" "1 later 1 a" \
    "$(status 1 wsrep_cluster_size) $(sql 1 "SHOW TABLES FROM t") $(status 2 wsrep_cluster_size) $(sql 2 "SHOW TABLES FROM t")"
