# The manual's procedure takes a cluster back three times, although the last seqno is in two timelines.
# It was adopted just before, so no timer has yet stored the keys by which empty nodes know each other.
# shellcheck source=test/cluster/lib/lifecycle.sh
. "$(dirname "$0")/lib/lifecycle.sh"
test_begin
expect "the oracle has no finding" lifecycle --replay "$LS_ROOT/test/lifecycle/replays/third_restore.steps"
expect "the third restore has run" grep -q -- "--timeline 3 --datadir /var/lib/mysql" "$LS_WORK/lifecycle.out"
