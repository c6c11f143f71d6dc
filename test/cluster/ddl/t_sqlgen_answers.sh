# What a client is told is true, in whatever form it sends its statements, and while they meet conflicts, DDL, limits and a full tmpdir.
# test/sqlgen/README.md describes the bursts and their books.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
expect "the oracle has no finding" "$LS_ROOT/test/sqlgen/run" --provider "$PROVIDER" --seeds 21,22,28 --only answers --with shortage --steps 0 \
    --shrink 0 --timeout 60 --out "${LS_LOGS:-$LS_WORK}/sqlgen"
