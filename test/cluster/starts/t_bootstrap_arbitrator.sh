# Two servers and an arbitrator. One server stands still while the other one writes, and then both die. Whoever has the first one found
# the cluster, as Pacemaker's agent does each time, loses nothing: what it lacks the arbitrator has.
. "$(dirname "$0")/lib.sh"
test_begin
must with_plugin
NODES=2
must cluster_start 2
must arbitrator_launch 3
expect "the arbitrator votes" wait_until 30 arbitrator_counts 3 1
must keys_table 1 t.k
must tables_equal "1 2" t.k
log_mark 3
kill -STOP "$(node_pid 1)"
must sql 2 "INSERT INTO t.k VALUES ('acknowledged')"
node_kill 1 & node_kill 2 & wait $!
must wait_until 30 log_adds 3 "primary = no"
must sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' "$(node_dir 1)/data/grastate.dat"
must node_start 1 --wsrep-new-cluster
expect "it says where it gets the rest" log_says 1 "arbitrator3 has newer write-sets of this cluster. This node fetches them"
expect_same "and has it" acknowledged "$(sql 1 "SELECT k FROM t.k")"
must node_start 2
expect "with the other one it is two again" tables_equal "1 2" t.k
