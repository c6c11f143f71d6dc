# `lockstepctl alter` waits for a node that is not Synced, and does not advise a plain ALTER TABLE instead.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/ctl.sh"
. "$(dirname "$0")/alter.sh"
test_begin
must with_plugin
must cluster_start 2
must rows_table a 100
change=(alter t.a "MODIFY n DECIMAL(30)" --method fenced --yes)

must sql 2 "SET GLOBAL wsrep_desync = ON"
expect "the wait has an end" ctl_exits 4 1 "${change[@]}"
expect "with the advice to repeat the command" ctl_said "node2 is not Synced. Wait until all nodes are Synced"
must rm "$LS_WORK/ctl.out"
ctl_exits 0 1 "${change[@]}" &
altering=$!
must wait_until 60 grep -qs "Waiting until node2 is Synced" "$LS_WORK/ctl.out"
must sql 2 "SET GLOBAL wsrep_desync = OFF"
expect "the change is made once the node is Synced" wait $altering
expect "on that node too" defined 2 t.a decimal
