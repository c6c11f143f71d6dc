# shellcheck shell=bash
# On servers without patches only lockstepctl alter can end its change, and a node that is away meanwhile needs an SST.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/ctl.sh
. "$(dirname "$0")/ctl.sh"
# shellcheck source=test/cluster/alter.sh
. "$(dirname "$0")/alter.sh"
node_options server.patches=no
test_begin
must cluster_start 2
must rows_table a 3
change="ADD q VARCHAR(20) DEFAULT (1 / 3), MODIFY s TEXT"

must sql 1 "SET GLOBAL time_zone = '+05:00'"
must alter_until "ddl.change.*start," 1 1 t.a "$change"
alter_signal KILL
must alter_ends 137
expect "the fence outlasts a command that is killed" refused 1213 2 "UPDATE t.a SET n = 2"
expect "a node with other settings does not finish the change" ctl_exits 4 2 alter t.a "$change"
expect "and says why" ctl_said "began with another time_zone"
expect "the first node does" ctl_exits 0 1 alter t.a "$change"
expect "on both" defined 2 t.a 's. text'
must sql 1 "SET GLOBAL time_zone = SYSTEM"

must node_stop 2
expect "an online change while a node is away" ctl_exits 0 1 alter t.a "ADD INDEX (n)" --method=online
log_mark 2
must node_launch 2
expect "makes that node leave" wait_until 120 log_adds 2 "lockstepctl alter has ended a schema change"
expect "before it is Synced" eval '! log_adds 2 "Shifting JOINED -> SYNCED"'
node_kill 2
must node_start 2
expect "until it has received an SST" defined_alike t.a 1 2
