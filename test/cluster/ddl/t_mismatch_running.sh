# shellcheck shell=bash
# Only the node with a DDL mismatch still runs. `recover` does not continue from it without --force, and its advice keeps the column.
# shellcheck source=test/cluster/ddl/mismatch.sh
. "$(dirname "$0")/ddl/mismatch.sh"
test_begin
mismatch_begin
expect_same "only that node is in doubt" "ON OFF" "$(status "$odd" lockstep_may_differ) $(status "$good" lockstep_may_differ)"
crash "$good" "$other"
must wait_until 60 not_primary "$odd"
expect "recover refuses it" exits_with 4 ctl_recover "$odd" --dry-run
expect "  and says why" ctl_said "after a DDL mismatch .*Recover another node"
expect "--force overrides that" exits_with 0 ctl_recover "$odd" --dry-run --force
expect "recover on another node finds that both are a quorum" exits_with 4 ctl_recover "$good" --dry-run
must node_start "$good"
expect "which has the column once it runs" has_column "$good"
