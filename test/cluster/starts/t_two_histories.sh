# Two servers bootstrapped under one cluster name: two clusters, which nothing merges. A third one
# becomes a member of one of them, and who writes where he should not is told.
. "$(dirname "$0")/lib.sh"
test_begin
NODES=3
for n in 1 2 3; do
    must node_prepare $n
done
must node_start 1 --wsrep-new-cluster
# An empty server that is told to found what is there already refuses, unless it does not find it.
node_launch 2 --wsrep-new-cluster
expect "an empty server does not found a second cluster beside a living one" ends_within 60 2
expect "and says who has it" log_says 2 "from this empty node: node1 at .* start without --wsrep-new-cluster"
node_kill 2
node_launch 2 --wsrep-new-cluster
expect "nor when it is started again" ends_within 60 2
node_kill 2
must node_stop 1
must node_start 2 --wsrep-new-cluster
kill -STOP "$(node_pid 2)" # or node1 would find it, and refuse
must node_start 1 --wsrep-new-cluster
kill -CONT "$(node_pid 2)"
must keys_table 1 t.k
must sql 2 "CREATE DATABASE u; CREATE TABLE u.k (k VARCHAR(40) PRIMARY KEY)"
kill -STOP "$(node_pid 1)"
must node_start 3
kill -CONT "$(node_pid 1)"
expect "two members there" cluster_wait_size 2 2 3
expect "one here" cluster_wait_size 1 1
expect "each goes on: the first" sql 1 "INSERT INTO t.k VALUES ('one')"
expect "and the second" sql 2 "INSERT INTO u.k VALUES ('two')"
told() { log_says 1 "$1" || log_says 2 "$1"; }
expect "what is wrong is told" wait_until 20 told "Another cluster has this name .*wsrep_cluster_name .*remove grastate.dat"
# The way out, as the message says.
must node_stop 1
node_launch 1
expect "what was written there is not given up unasked" wait_until 60 log_says 1 "would be lost.* remove grastate.dat"
must node_kill 1
must rm "$(node_dir 1)/data/grastate.dat"
must node_start 1
expect "it joins" cluster_wait_size 3 1 2 3
expect_same "with the data of the others" two "$(sql 1 "SELECT k FROM u.k")"
