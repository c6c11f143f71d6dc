# With cluster.bootstrap_expect, empty nodes bootstrap a cluster by themselves, and never a second one (rule 41).
. "$(dirname "$0")/lib/start.sh"
test_begin
must cluster_prepare 4
launch() {
    local i
    for i in "$@"; do
        log_mark "$i"
        # shellcheck disable=SC2086 # a list of numbers
        lists "$i" $listed
        node_launch "$i" "$(with_option "$i" cluster.bootstrap_expect=3)"
    done
}
wipe() {
    local i
    for i in "$@"; do log_forget "$i" && node_wipe "$i" || return 1; done
}
# holds_back NODE PEER REASON
holds_back() { wait_until 90 log_adds "$1" "Not bootstrapping a new cluster: [^ ]*:$(node_group_port "$2") $3"; }
listed="1 2 3"

say "  a stand-alone server's data"
must node_launch 3 --wsrep-on=OFF
must wait_until 60 sql 3 "CREATE DATABASE IF NOT EXISTS shop" 2>/dev/null
must node_stop 3
launch 1 2 3
expect "a node with a database does not start" ends_within 60 3
expect "and names it" log_adds 3 "has the database 'shop' and no cluster state"
expect "which is still there" test -d "$(data_of 3)/shop"
expect "the first node waits for that one" holds_back 1 3 "is not connected"

say "  the first node has no system tables"
must node_kill 1
must wipe 3
must mv "$(data_of 1)" "$LS_WORK/installed"
must mkdir "$(data_of 1)"
server_owns "$(data_of 1)"
launch 1 3
expect "it exits" ends_within 90 1
expect "and asks for them" log_adds 1 "has no system tables. Create them with mariadb-install-db"
must cp -a "$LS_WORK/installed/mysql" "$LS_WORK/installed"/{ib*,aria*} "$(data_of 1)"
find "$LS_WORK/installed" -maxdepth 1 -name 'undo*' -exec cp -a {} "$(data_of 1)" \;
must mkdir "$(data_of 1)/seed"
server_owns "$(data_of 1)"
launch 1
must cluster_wait_size 3 1 2 3
expect "with them, it bootstraps" log_adds 1 "All 3 nodes in wsrep_cluster_address are empty"
expect_same "and all nodes get what was created with them" seed "$(sql 3 "SHOW DATABASES LIKE 'seed'")"
for i in 1 2 3; do must node_wait $i; done
must keys_table 2 t.k
must write 2 a 3
uuid=$(status 1 wsrep_cluster_state_uuid)

say "  two nodes lose their disks while the third is down, and a fourth is not listed"
must wipe 1 2
must node_stop 3
launch 1 2 4
expect "three empty nodes that reach each other wait" holds_back 1 3 "is not connected"
expect "the fourth says that it is not listed" wait_until 60 log_adds 4 "no entry of wsrep_cluster_address leads to this node"
must node_kill 4
must mv "$(data_of 3)" "$LS_WORK/kept"
must cp -a "$LS_WORK/kept" "$(data_of 3)"
must rm "$(data_of 3)"/{grastate.dat,lockstep*}
must rm -r "$(data_of 3)"/{t,seed}
launch 3
expect "the database alone shows that a node has been in a cluster" holds_back 1 3 "is not empty"
must put 3 "$LS_WORK/kept"
mark_safe 3
must node_start 3 --wsrep-new-cluster
expect "they join the old cluster once it runs" cluster_wait_size 3 1 2 3
must node_wait 1
must node_wait 2
expect_same "with its state UUID" "$uuid" "$(status 1 wsrep_cluster_state_uuid)"
expect_same "and rows" 3 "$(rows 1)"

say "  a fourth node"
launch 4
expect "outside the list it does not join" wait_until 60 log_adds 4 "no entry of wsrep_cluster_address leads to this node"
expect_same "although the cluster runs" 3 "$(status 1 wsrep_cluster_size)"
must node_kill 4
listed="1 2 3 4"
launch 4
expect "in the list it does" node_wait 4

say "  all disks are new"
must wipe 1 2 3 4
launch 1 2 3
expect "a longer list bootstraps nothing" wait_until 60 log_adds 1 "lists 4 nodes, and cluster.bootstrap_expect is 3"
for i in 1 2 3; do must node_kill $i; done
listed="1 2 3"
launch 3 2 1
expect "three nodes with system tables bootstrap" cluster_wait_size 3 1 2 3
expect_different "a new cluster" "$uuid" "$(status 1 wsrep_cluster_state_uuid)"
