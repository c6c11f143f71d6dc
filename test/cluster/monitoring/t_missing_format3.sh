# shellcheck shell=bash
# A cluster of format 3 with a dead node, and with a fence; then it is raised, and remembers its members.
NODE_OPTIONS="cluster.format=3"
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/ctl.sh"
. "$(dirname "$0")/missing_by_address.sh"
NODE_CNF=loose-plugin-wsrep-provider=ON # as MariaDB 11 has it by default
test_begin
must with_plugin
must cluster_start 3
check_missing_by_address "the cluster remembers its members only from format 4"
check_fence galera

# The arbitrator is not in wsrep_cluster_address, so the members are as many as its entries. node2 lists node3 by a host name.
address=$(node_host 3):$(node_group_port 3)
must node_stop 2
must sed -i "/^wsrep-cluster-address=/s/$address/localhost:$(node_group_port 3)/" "$(node_dir 2)/my.cnf"
must node_start 2
must arbitrator_launch 4
must wait_until 60 arbitrator_counts 4 1
expect "an unlisted arbitrator is no problem" eventually ctl_exits 0 1 status
node_kill 3
must cluster_wait_size 3 1 2
expect "and hides no crashed node from status" eval "ctl_exits 1 1 status && ctl_said '$address: is missing'"
expect "or from verify" ctl_exits 3 1 verify
for command in status verify; do
    expect "with a host name, $command says what it cannot know" eval \
        "eventually ctl_exits 0 2 $command && ctl_said 'Cannot tell whether a node is missing at localhost:'"
done
expect "upgrade-format names a node that it cannot check" eval "ctl_exits 0 1 upgrade-format --dry-run && ctl_said 'is missing, so its release'"
expect "and what follows" ctl_said "no longer reported as missing"
expect "it raises the format without that node" ctl_exits 0 1 upgrade-format --yes --json
expect "and names it in JSON" ctl_json "j['raised'] and j['unchecked'] == ['$address']"
must eventually ctl_exits 0 1 status
expect "status keeps a note on it" ctl_said "^note .*does not expect: $address"
must node_start 3
must ctl_exits 0 3 wait --synced --timeout 60
must node_stop 3
named() { ctl_exits 1 1 status && ctl_said "node3: is missing: it left cleanly"; }
expect "a raised cluster expects a node that has returned" eventually named
node_kill 4
lost() { ctl_exits 1 1 status && ctl_said "arbitrator4: is missing"; }
expect "and the members that it had" eventually lost
