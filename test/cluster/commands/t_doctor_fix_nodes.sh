# shellcheck shell=bash disable=SC2016 # backticks are in the fixes
# Follows doctor's fixes for members and their software: each finding goes, and the nodes are equal afterwards.
# shellcheck source=test/cluster/lib/doctor.sh
. "$(dirname "$0")/lib/doctor.sh"
ignoring_ddl_errors
test_begin
must spaces_make 3
must with_plugin
NODE_OPTIONS="cluster.format=10;"
must cluster_prepare 2
mkdir "$LS_WORK/bin"
LC_ALL=C sed 's/error_handler_hook/error_handler_hoo_/' "$(command -v mariadbd)" >"$LS_WORK/bin/mariadbd"
chmod -R 755 "$LS_WORK/bin"
must sed -i /plugin-load-add=lockstep_status/d "$(node_dir 2)/my.cnf"
must node_start 1 --wsrep-new-cluster
must keys_table 1 t.k
PATH=$LS_WORK/bin:$PATH must node_start 2 --wsrep-node-name=node1 --version="$(sql 1 "SELECT VERSION()")-older"

follow status-plugin "" "Run INSTALL SONAME 'lockstep_status'" sql 2 "INSTALL SONAME 'lockstep_status'"
advised server-features "" "Use a stock MariaDB"
advised node-names "" "Give each node its own wsrep_node_name"
advised differences version "Finish the upgrade"
must restart_node 2
cured
follow cluster-format "" 'Run `lockstepctl upgrade-format`' eventually ctl_exits 0 1 upgrade-format --yes
follow quorum "" "One of them can be an arbitrator" arbitrator_launch 3
must ctl_exits 0 1 set pc.weight=2
follow quorum "3 members" "less than half of the total pc.weight" ctl_exits 0 1 set pc.weight=1
must space_cut 3
advised quorum "" "Bring back the missing members"
follow missing-nodes arbitrator3 "" space_mend 3

must sql 2 "SET wsrep_on=OFF; ALTER TABLE t.k COMMENT 'early', ADD KEY twice (k)"
must sql 1 "ALTER TABLE t.k ADD KEY twice (k)"
advised ddl-mismatch "" "Compare them with 'lockstepctl verify'"
dismiss=$(fixes ddl-mismatch "" | grep -o 'ddl.dismiss=[0-9]*')
expect "verify shows the difference" ctl_exits 1 1 verify
must sql 1 "ALTER TABLE t.k COMMENT ''"
must stay_equal 1 2
must ctl_exits 0 1 set "$dismiss"
cured

must sql 1 "CREATE USER local@localhost; GRANT REFERENCES ON *.* TO local@localhost"
arguments=(--user local --password=)
consult() { examine 1 "${arguments[@]}"; }
follow node-state "Not checked" "accepts this account from this host" sql 1 "CREATE USER local@'%'"
arguments=()
for i in 1 2; do must sql $i "SET GLOBAL wsrep_desync=ON"; done
advised node-state "not ready" 'Run `lockstepctl status`'
advised privileges "no node is Synced" "Run doctor again when one is"
expect "status names the cause" eval "ctl_exits 1 1 status && ctl_said wsrep_desync"
for i in 1 2; do must sql $i "SET GLOBAL wsrep_desync=OFF"; done
cured

node_kill 2
follow missing-nodes "node2 is missing" "before you start it" node_start 2
expect "the nodes are equal" stay_equal 1 2

arguments=(--node "$(node_dir 1)/sock" --node "$(node_dir 2)/sock")
must node_stop 2
node_launch 2 --wsrep-on=OFF --wsrep-provider=none
follow node-state "no wsrep provider" "Set wsrep_on, wsrep_provider and wsrep_cluster_address, and restart" restart_node 2

rebuild() { node_stop "$1" && log_forget "$1" && node_wipe "$1" && node_start "$@"; }
must space_cut 2
must eventually not_primary 2
must ctl_exits 0 2 set pc.bootstrap=yes
must eventually sql 2 "INSERT INTO t.k VALUES ('other side')"
must space_mend 2
follow node-state "second primary" "stop the other, and rebuild its nodes" rebuild 2

must rebuild 2 --wsrep-cluster-address=gcomm:// --wsrep-cluster-name=other --lower-case-table-names=1
advised differences wsrep_cluster_state_uuid "each node's wsrep_cluster_address"
follow differences lower_case_table_names "rebuild each node that you change" rebuild 2
expect "the nodes are equal" stay_equal 1 2

must node_stop 3
must eventually ctl_exits 0 1 remove arbitrator3 --yes
must ctl_exits 0 1 migrate fence --to galera --yes --state="$LS_WORK/migrate.json"
follow node-state fenced '`lockstepctl migrate unfence`' ctl_exits 0 1 migrate unfence --yes --state="$LS_WORK/migrate.json"
expect "the nodes are equal" eventually stay_equal 1 2
