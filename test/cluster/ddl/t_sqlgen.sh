# Fixed seeds of random schemas and concurrent SQL leave the nodes running and equal, and as their clients were told.
# test/sqlgen/README.md describes the generator, and how to replay a finding.
. "$(dirname "$0")/lib.sh"
test_begin
expect "the oracle has no finding" "$LS_ROOT/test/sqlgen/run" --provider "$PROVIDER" --replay "$LS_ROOT"/test/sqlgen/fixed/*.json \
    --calm --seeds 1020..1025,1014..1019 --shrink 0 --timeout 60 --out "${LS_LOGS:-$LS_WORK}/sqlgen"
