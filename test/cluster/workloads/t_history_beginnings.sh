# However a transaction begins, it reads no stale row, its FOR UPDATE counts, and it stalls no node.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
[ "${PATCHES:-}" != no ] || test_skip "it needs the patches"
test_begin
expect "nothing is found" "$LS_ROOT/test/history/beginnings/run" --provider "$PROVIDER" --seeds 1..10
