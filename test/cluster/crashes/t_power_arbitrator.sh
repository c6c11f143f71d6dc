# A server and the arbitrator are a quorum. They form the cluster after a power cut, even if that server's log was the slowest.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/early.sh
. "$(dirname "$0")/lib/early.sh"
NODE_CNF="innodb-flush-log-at-trx-commit=1"
test_begin
must hold_prepare
NODES=2
must cluster_start_on_disks 2 700
must keys_table 1 t.k
must arbitrator_launch 3
must wait_until 30 arbitrator_counts 3 1

is_stuck() { [[ $(status 2 lockstep_stuck) == *"applies nothing"* ]]; }
hold 2
must sql 1 "INSERT INTO t.k VALUES ('acknowledged')"
expect "node2 says that it waits for its log" wait_until 10 is_stuck
must sql 2 "FLUSH LOCAL ENGINE LOGS"
must power_cut 1 2
let_go
node_launch 2
expect "node2 and the arbitrator form the cluster" node_wait 2 40
expect "with the acknowledged row" has_row 2 acknowledged
