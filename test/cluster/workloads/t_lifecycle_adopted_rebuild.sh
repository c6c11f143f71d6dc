# The first adopted node loses its data before it has stored the keys of the others. The printed advice brings it back.
# shellcheck source=test/cluster/lib/lifecycle.sh
. "$(dirname "$0")/lib/lifecycle.sh"
test_begin
expect "the oracle has no finding" lifecycle --replay "$LS_ROOT/test/lifecycle/replays/adopted_rebuild.steps"
expect "it has needed an invitation" has_succeeded invite
