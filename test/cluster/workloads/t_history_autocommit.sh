# Autocommit writes that go without their causal wait get no stale result and no needless error, beside a slow applier and under faults.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
needs_patches "writes without a causal wait"
test_begin
expect "nothing is found beside a slow applier" \
    "$LS_ROOT/test/history/run" --provider "$PROVIDER" --autocommit --slow --clients 2 --seconds 20 --faults ""
expect "nothing is found under faults" \
    "$LS_ROOT/test/history/run" --provider "$PROVIDER" --autocommit --clients 2 --seconds 40 --faults kill,stop,cut,all,oneway,power_all
