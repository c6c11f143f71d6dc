# A sort that fails in its second statement, on a virtual column that overflows, leaves the table as it was on all nodes.
# shellcheck shell=bash source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t"
must session_open first 1
must crossed wide "(a BIGINT)" "(1)" "(9000000000)"
must run 1 "ALTER TABLE wide ADD square BIGINT AS (a * a) VIRTUAL"
before=$(definition 1 wide)
for lock in "DO 0" "LOCK TABLES t.wide WRITE"; do
    expect "the client gets the error, after $lock" refused 1690 1 "$lock; ALTER TABLE t.wide ADD id SERIAL"
    for node in 1 2; do expect_same "  and node$node has no further column" "$before" "$(definition $node wide)"; done
done
expect "both nodes stay" cluster_has_size 1 2
