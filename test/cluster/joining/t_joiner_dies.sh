# shellcheck shell=bash
# One node of three is being rebuilt, and is killed, alone or with its donor. Its early vote stops no quorum, and survives its
# restart.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
# shellcheck source=test/cluster/joining/rebuild.sh
. "$(dirname "$0")/joining/rebuild.sh"

say "the joiner is killed"
must rebuild joiner
node_kill 3
must space_widen 3
expect "the other nodes go on" wait_until 30 is_primary_of_two
expect "and take writes" wait_until 30 takes_write two
must node_start 3

say "donor and joiner are killed, and only the joiner returns"
must rebuild both
must kill -STOP "$(node_pid 2)" "$(node_pid 3)"
node_kill 2
node_kill 3
must space_widen 3
must wait_until 30 not_primary 1
node_launch 3
expect "it has kept its vote" node_wait 3 120
expect "and receives every row" has_row 3 both
must node_start 2
expect "all nodes are equal" tables_equal "1 2 3" t.big t.k
