# Clients of converted tables commit, roll back or just leave, and their rows are kept or counted as lost. The seeds from 20 on have log_bin.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
expect "the oracle has no finding" "$LS_ROOT/test/sqlgen/run" --provider "$PROVIDER" --workload converted --seeds 17..21 \
    --shrink 0 --timeout 60 --out "${LS_LOGS:-$LS_WORK}/sqlgen"
