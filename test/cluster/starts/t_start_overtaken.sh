# shellcheck shell=bash
# The node that is behind is bootstrapped, and passes the others' seqnos before they return. A node that has only further views
# joins. One that has further commits keeps them until an operator names them, after a crash too.
# shellcheck source=test/cluster/lib/start.sh
. "$(dirname "$0")/lib/start.sh"
test_begin
must cluster_start 2
must keys_table 1 t.k

# overtake PREFIX: node2 is bootstrapped, and commits 20 rows.
overtake() { mark_safe 2 && node_start 2 --wsrep-new-cluster && write 2 "$1" 20; }

must node_stop 2
must node_stop 1
must node_start 1 --wsrep-new-cluster
must node_stop 1
must overtake first
expect "a node that differs only in views joins" node_start 1
expect "and has the cluster's rows" tables_equal "1 2" t.k

must node_stop 2
must write 1 kept 5
node_kill 1
must overtake second
for attempt in first second; do
    log_mark 1
    node_launch 1
    must wait_until 90 node_is_up_or_dead 1
    expect "a node with further commits exits at its $attempt start" node_is_dead 1
    expect "and names them" log_adds 1 "it has diverged.*These commits would be lost.*log.discard="
    node_kill 1
done
expect "the cluster goes on" write 2 third 1

must node_stop 2
must mark_safe 1
must node_start 1 --wsrep-new-cluster
expect_same "bootstrapped instead, the node has its rows" 25 "$(rows 1)"
must write 1 fourth 40
must joins_with_discard 2
expect "the other one has had to name its own" log_says 2 "Discarding commits.*it has diverged"
expect "and then has the same rows" tables_equal "1 2" t.k
