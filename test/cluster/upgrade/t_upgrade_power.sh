# All nodes lose power in the middle of a rolling upgrade.
# shellcheck shell=bash source=test/cluster/lib/upgrades.sh
. "$(dirname "$0")/lib/upgrades.sh"
NODE_CNF="innodb-flush-log-at-trx-commit=1"
test_begin
must with_plugin
cluster_of_release $PREVIOUS 700
swap stop 1 2

for i in 1 2; do load_start "cut$i" "$i" t.k; done
for i in 1 2; do must load_grows "cut$i"; done
must power_cut 1 2 3
for i in 1 2; do load_stop "cut$i"; done
for i in 1 2; do node_launch "$i"; done # node2 finds what the old release has left
node_launch 3 "$old"
for i in 1 2 3; do must node_wait "$i" 120; done
for i in 1 2; do expect "nothing that node$i has acknowledged is lost" nothing_lost "cut$i" 3 t.k; done

swap stop 3 2
expect "all nodes have the same rows" tables_equal "1 2 3" t.k
