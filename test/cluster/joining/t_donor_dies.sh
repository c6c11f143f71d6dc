# shellcheck shell=bash
# One node of three is being rebuilt, and its donor is killed and stays down. The joiner's log is the second vote: the third
# node goes on, becomes the next donor, and no acknowledged row is lost.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
# shellcheck source=test/cluster/joining/rebuild.sh
. "$(dirname "$0")/joining/rebuild.sh"

say "over the replication port, the joiner asks the other donor"
must rebuild before
load_start a 1 t.k
must load_grows a
node_kill 2
must space_widen 3
expect "the third node goes on" wait_until 30 is_primary_of_two
expect "and takes writes" load_grows a
load_stop a
must node_wait 3 120
expect "the joiner has had another donor" log_says 3 "SST failed: The donor left the cluster.* Asking another donor"
expect "no acknowledged row is lost" nothing_lost a 3 t.k
must node_start 2
expect "all nodes are equal" tables_equal "1 2 3" t.big t.k

say "over the script's own port, the joiner aborts"
for i in 1 2 3; do must space_heal "$i"; done
must node_stop 3
NODE_OPTIONS="$NODE_OPTIONS;sst.transport=script"
log_forget 3
must node_wipe 3
must space_narrow 3 2mbit
log_mark 2
node_launch 3 --wsrep-sst-donor=node2,
must wait_until 120 log_adds 2 "Tables flushed"
must takes_write script
node_kill 2
must space_widen 3
expect "the joiner's server ends" ends_within 60 3
expect "the third node goes on alone" wait_until 30 takes_write alone
expect "and is the next donor" node_start 3
expect "the joiner has the rows" has_row 3 alone
