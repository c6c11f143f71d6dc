# shellcheck shell=bash
# A crashed member's copy is bootstrapped under the same node name, as a pod of another namespace is. It gets an address that
# the original's cluster dials after an outage, and must not pass for that member.
# shellcheck source=test/cluster/lib/start.sh
. "$(dirname "$0")/lib/start.sh"
test_begin
for i in 1 2 3 4; do must node_prepare "$i" && lists "$i" 1 2; done
must node_start 1 --wsrep-new-cluster
for i in 2 3; do must node_start "$i"; done
must keys_table 1 t.k
must write 1 production 5
must tables_equal "1 2 3" t.k
member=$(status 2 wsrep_gcomm_uuid)
kill -STOP "$(node_pid 1)" "$(node_pid 2)" "$(node_pid 3)"
for i in 1 2 3; do node_kill "$i"; done

must put 4 "$(data_of 2)"
must lists 4 3
must sed -i "s/\([:=]\)$(node_group_port 4)/\1$(node_group_port 3)/g" "$(node_dir 4)/my.cnf"
must mark_safe 4
must node_start 4 --wsrep-new-cluster --wsrep-node-name=node2
expect_same "the copy has the rows" 5 "$(rows 4)"
expect_different "and a member id of its own" "$member" "$(status 4 wsrep_gcomm_uuid)"
must sql 4 "DELETE FROM t.k"

log_mark 1
node_launch 1
has_met_it() { log_adds 1 "Not joining node2 .* does not lead" || node_is_synced 1; }
must wait_until 90 has_met_it
expect "node1 does not join it" runs_unsynced 1
node_kill 1
must node_stop 4
for i in 1 2; do node_launch "$i"; done
for i in 1 2; do must node_wait "$i"; done
expect_same "production keeps its rows" "5 5" "$(rows 1) $(rows 2)"
