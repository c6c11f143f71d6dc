# With server.patches=no, raced transactions lose no commit, and the removal of a parent is not refused for an earlier child.
. "$(dirname "$0")/lib.sh"
test_begin
expect "the oracle has no finding" env PATCHES=no "$LS_ROOT/test/races/run" --provider "$PROVIDER" --seeds 13,14,16,23 --timeout 40 \
    --out "${LS_LOGS:-$LS_WORK}/races"
