# shellcheck shell=bash
# Two nodes and an arbitrator. One node is stopped; the other one is bootstrapped again, commits, and is lost. The survivor cannot
# fetch across that bootstrap: its own one ends and says so, and succeeds once the arbitrator is declared gone.
# shellcheck source=test/cluster/lib/start.sh
. "$(dirname "$0")/lib/start.sh"
test_begin
must with_plugin
NODES=2
must cluster_start 2
must arbitrator_launch 3
must wait_until 60 arbitrator_counts 3 1
must keys_table 1 t.k
must write 1 both 3
must tables_equal "1 2" t.k
must node_stop 2

# kill_node1: the arbitrator is left without quorum.
kill_node1() { log_mark 3 && node_kill 1 && wait_until 60 log_adds 3 "primary = no"; }

must kill_node1
must mark_safe 1
must node_start 1 --wsrep-new-cluster
must wait_until 60 arbitrator_counts 3 1
must write 1 later 5
must kill_node1

must mark_safe 2
log_mark 2
node_launch 2 --wsrep-new-cluster
expect "the survivor's bootstrap ends" ends_within 90 2
expect "and says why" log_adds 2 "Not bootstrapping the cluster: the arbitrator arbitrator3 has followed a later bootstrap"
node_kill 2
node_kill 3
must ctl_recover 2 --yes --start-command= --without-arbitrator
expect "without the arbitrator it goes on" node_start 2 --wsrep-new-cluster
expect_same "with its own rows" 3 "$(rows 2)"
