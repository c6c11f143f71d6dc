# shellcheck shell=bash
# The listener for invitations that the last release has started outlives the upgrade, and a node joins through it.
# shellcheck source=test/cluster/lib/lifecycle.sh
. "$(dirname "$0")/lib/lifecycle.sh"
test_begin
expect "the oracle has no finding" lifecycle --replay "$LS_ROOT/test/lifecycle/replays/old_inviter.steps"
expect "a node has joined" has_succeeded join
