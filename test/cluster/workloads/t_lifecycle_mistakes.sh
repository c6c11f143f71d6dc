# A bootstrap without grastate.dat erases no other node, and any two of three voters serve. The advice leads back to health.
# shellcheck shell=bash source=test/cluster/lib/lifecycle.sh
. "$(dirname "$0")/lib/lifecycle.sh"
test_begin
for name in wrong_bootstrap two_of_three; do
    expect "$name has no finding" lifecycle --replay "$LS_ROOT/test/lifecycle/replays/$name.steps"
done
