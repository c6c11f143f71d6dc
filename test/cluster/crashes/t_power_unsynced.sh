# log.sync=none with innodb_flush_log_at_trx_commit=1, and a power cut of all nodes under load. As with Galera, the node whose
# database is the most advanced is bootstrapped, and has every acknowledged commit.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
NODE_OPTIONS="log.sync=none"
NODE_CNF="innodb-flush-log-at-trx-commit=1"
test_begin
must cluster_start_on_disks 2 700
must keys_table 1 t.k
for i in 1 2; do load_start "l$i" "$i" t.k; done
for i in 1 2; do must load_grows "l$i"; done
must power_cut 1 2
for i in 1 2; do load_stop "l$i"; done

first=$(node_recovered_position 1) second=$(node_recovered_position 2)
best=$((${second##*:} > ${first##*:} ? 2 : 1))
must sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' "$(node_dir $best)/data/grastate.dat"
must node_start $best --wsrep-new-cluster
for i in 1 2; do expect "nothing acknowledged by node$i is lost" nothing_lost "l$i" $best t.k; done
expect_same "the cluster state UUID is the same" "${first%:*}" "$(status $best wsrep_cluster_state_uuid)"
