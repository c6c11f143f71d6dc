# What a client is told is true, in whatever form it sends its transactions, and while they meet conflicts and DDL.
# test/sqlgen/README.md describes the bursts and their books.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
expect "the oracle has no finding" "$LS_ROOT/test/sqlgen/run" --provider "$PROVIDER" --seeds 20..25 --steps 0 --shrink 0 --timeout 60 \
    --only answers --without one_query,bulk_execution,repeats,limits,shortage --out "${LS_LOGS:-$LS_WORK}/sqlgen"
