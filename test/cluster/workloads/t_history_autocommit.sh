# Autocommit writes that go without their causal wait get no stale result and no needless error beside a slow applier.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
needs_patches "writes without a causal wait"
test_begin
expect "nothing is found that is promised not to be" \
    "$LS_ROOT/test/history/run" --provider "$PROVIDER" --autocommit --slow --clients 1 --seconds 10 --faults ""
