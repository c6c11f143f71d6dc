# Transactions whose order matters are raced on purpose: no commit is lost, no node leaves, and those that share no row commit.
# test/races/README.md describes the generator, and how to replay a finding.
. "$(dirname "$0")/lib.sh"
test_begin
expect "the oracle has no finding" "$LS_ROOT/test/races/run" --provider "$PROVIDER" --replay "$LS_ROOT"/test/races/fixed/*.json \
    --seeds 48,138,217,253,533,842,922,20 --timeout 40 --out "${LS_LOGS:-$LS_WORK}/races"
