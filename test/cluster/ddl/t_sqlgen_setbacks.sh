# Statements fail, and meet unwritable files, a shortage of descriptors and low limits. No node leaves, and all commit again.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
expect "the oracle has no finding" "$LS_ROOT/test/sqlgen/run" --provider "$PROVIDER" --workload setbacks --seeds 2,3,118,139,20..29 \
    --shrink 0 --timeout 60 --out "${LS_LOGS:-$LS_WORK}/sqlgen"
