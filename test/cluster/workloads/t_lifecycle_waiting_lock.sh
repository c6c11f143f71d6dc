# A client that keeps taking LOCK TABLES beside writers on all nodes stalls no node.
# shellcheck source=test/cluster/lib/lifecycle.sh
. "$(dirname "$0")/lib/lifecycle.sh"
test_begin
expect "the oracle has no finding" lifecycle --replay "$LS_ROOT/test/lifecycle/replays/waiting_lock.steps"
