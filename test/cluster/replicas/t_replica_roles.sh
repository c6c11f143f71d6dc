# shellcheck shell=bash
# lockstepctl role exchanges a voter and a replica under load. The new roles outlast stale option files, restarts, a rebuild and an outage.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/lib/roles.sh
. "$(dirname "$0")/lib/roles.sh"
test_begin
must with_plugin
must cluster_prepare 3
must set_role 3 replica
must node_start 1 --wsrep-new-cluster
must node_start 2
must node_start 3
expect "a replica joins" role_is 3 replica

must keys_table 1 t.k
expect "an unknown node is an error" ctl_exits 2 1 role --voter nobody --yes
expect "so is one with two roles" ctl_exits 2 1 role --voter node3 --replica node3 --yes
expect "the last voters stay" ctl_exits 4 1 role --replica node1 --replica node2 --yes
expect "the option refuses what is no role" refused 1210 1 "SET GLOBAL wsrep_provider_options='cluster.role=$(status 3 wsrep_gcomm_uuid):king'"
expect "a dry run" ctl_exits 0 1 role --voter node3 --dry-run
expect "changes nothing" role_is 3 replica

must lead_from 2 1
load_start a 1 t.k
load_start b 2 t.k
must load_grows a
log_mark 1 2 3
view=$(status 2 wsrep_cluster_conf_id)
expect "the leader and the replica exchange their roles" ctl_exits 0 1 role --voter node3 --replica node1 --yes --json
expect "the promotion comes first" ctl_json "j['changed'] == [{'name': 'node3', 'role': 'voter'}, {'name': 'node1', 'role': 'replica'}]"
expect "the new voter takes writes at once" sql 3 "INSERT INTO t.k VALUES ('promoted')"
expect "the new replica takes none" takes_no 1 "INSERT INTO t.k VALUES ('demoted')"
expect "the other voter goes on" load_grows b
load_stop a
load_stop b
expect_silent "without an error" cat "$LS_WORK/load.b.errors"
expect "the leader's clients were only refused" only_lines "This node is a replica" "$LS_WORK/load.a.errors"
expect_same "no view was needed" "$view" "$(status 2 wsrep_cluster_conf_id)"
expect "nor an SST" came_back_by_ist 1 3
for name in a b; do expect "load $name has lost nothing" nothing_lost "$name" 3 t.k; done
expect "the command can be repeated" ctl_exits 0 1 role --voter node3 --replica node1 --yes
expect "and has nothing to do" ctl_said "node1 is already a replica"

roles() { for i in 1 2 3; do status "$i" lockstep_role; done | xargs; }
must node_stop 3
must node_start 3
must node_wipe 1
must node_start 1
expect_same "a restart and a rebuild keep the roles" "replica voter voter" "$(roles)"
expect "the log names the stale option" log_says 1 "This node is a replica, as the cluster has recorded"
must node_stop 3
must node_wipe 3
must set_role 3 replica
must node_start 3
expect_same "so does the rebuild of the promoted node" "replica voter voter" "$(roles)"

must wait_until 60 eval "! status 2 lockstep_members | grep -q 'does not vote'"
for i in 1 2 3; do kill -STOP "$(node_pid "$i")"; done
for i in 1 2 3; do node_kill "$i"; done
sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' "$(node_dir 1)/data/grastate.dat"
node_launch 1 --wsrep-new-cluster
expect "the demoted node does not bootstrap, whatever its files say" ends_within 90 1
expect "and says why" log_says 1 "this node is a replica. Bootstrap a voter"
for i in 2 3; do node_launch "$i"; done
for i in 2 3; do expect "node$i needs no replica after the outage" node_wait "$i"; done
log_mark 1
must node_start 1
expect_same "an outage keeps the roles" "replica voter voter" "$(roles)"
expect "the refused bootstrap has cost no SST" came_back_by_ist 1

must ctl_exits 0 2 role --replica node3 --yes
is_safe() { [ "$(safe_to_bootstrap 2)" = "$1" ]; }
expect "the only voter is safe to bootstrap" wait_until 30 is_safe 1
must ctl_exits 0 3 role --voter node1 --voter node3 --yes
expect "and no longer beside others" wait_until 30 is_safe 0
expect "all nodes are equal" tables_equal "1 2 3" t.k
