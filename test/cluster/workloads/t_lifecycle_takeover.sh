# A takeover a second after the link is cut loses only the commits that its plan has named.
# shellcheck source=test/cluster/lib/lifecycle.sh
. "$(dirname "$0")/lib/lifecycle.sh"
test_begin
expect "the oracle has no finding" lifecycle --replay "$LS_ROOT/test/lifecycle/replays/takeover.steps"
expect "the standby has taken over" has_succeeded recover
