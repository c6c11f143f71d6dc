# Autocommit writes that go without their causal wait get no stale result while nodes fail.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
needs_patches "writes without a causal wait"
test_begin
expect "nothing is found that is promised not to be" \
    "$LS_ROOT/test/history/run" --provider "$PROVIDER" --autocommit --clients 2 --seconds 80 --faults kill,stop,cut,all,oneway,power_all
