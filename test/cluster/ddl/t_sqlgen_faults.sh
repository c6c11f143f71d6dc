# Seeds of random schemas meet kill -9, a power cut, builds with queued writers and a restore. With 0.5.0, seed 86 usually loses rows of
# a full-text index, and seed 125 a cascade.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
expect "the oracle has no finding" "$LS_ROOT/test/sqlgen/run" --provider "$PROVIDER" --seeds 86,125,2 --shrink 0 --timeout 60 \
    --without answers,recovery --out "${LS_LOGS:-$LS_WORK}/sqlgen"
