# shellcheck shell=bash
# A second cluster from a snapshot, as mariadb-operator makes it: taken under FLUSH TABLES WITH READ LOCK, and bootstrapped
# without grastate.dat while the first cluster runs.
# shellcheck source=test/cluster/lib/start.sh
. "$(dirname "$0")/lib/start.sh"
test_begin
NODE_CNF="innodb-flush-log-at-trx-commit=1"
must cluster_start 2
must keys_table 1 t.k
must write 1 before 30
must tables_equal "1 2" t.k
must node_prepare 3
must lists 3 3

snapshot() {
    kill -STOP "$(node_pid 2)"
    cp -a "$(data_of 2)" "$LS_WORK/$1" && rm "$LS_WORK/$1/grastate.dat"
    kill -CONT "$(node_pid 2)"
}
must session_open lock 2
expect_silent "node2 is locked" session lock "FLUSH TABLES WITH READ LOCK"
must write 1 after 45
must snapshot locked
expect_silent "and unlocked" session lock "UNLOCK TABLES"
must tables_equal "1 2" t.k
# Here the applier is only blocked, and nothing shows that the files are not those of a crash.
expect_silent "node2's table is locked" session lock "LOCK TABLES t.k READ"
must write 1 blocked 3
must snapshot unlocked
expect_silent "and unlocked" session lock "UNLOCK TABLES"

for name in node3 node2; do
    must put 3 "$LS_WORK/locked"
    must node_start 3 --wsrep-new-cluster --wsrep-node-name=$name
    expect_same "as $name it has the rows that the lock saw" 30 "$(rows 3)"
    expect_different "and a cluster state UUID of its own" \
        "$(status 1 wsrep_cluster_state_uuid)" "$(status 3 wsrep_cluster_state_uuid)"
done

must node_prepare 4
must lists 4 3 4
must put 4 "$LS_WORK/locked"
expect "a second volume from that snapshot joins the new cluster" node_start 4
expect_same "with the same rows" 30 "$(rows 4)"
node_kill 4

must put 3 "$LS_WORK/unlocked"
node_launch 3 --wsrep-new-cluster
expect "a snapshot without the lock is refused" ends_within 60 3
expect "with the way to a separate cluster" log_adds 3 "For a separate cluster from a copy.*log.discard="
node_kill 3
must node_start 3 --wsrep-new-cluster "$(with_option 3 "$(named_discard 3)")"
expect_different "which works" "$(status 1 wsrep_cluster_state_uuid)" "$(status 3 wsrep_cluster_state_uuid)"
expect "the first cluster has seen none of it" cluster_wait_size 2 1 2
