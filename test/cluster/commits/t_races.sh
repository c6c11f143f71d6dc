# Transactions whose order matters are raced on purpose: no commit is lost, no node leaves, and those that share no row commit.
# test/races/README.md describes the generator, and how to replay a finding.
. "$(dirname "$0")/lib.sh"
test_begin
replays=("$LS_ROOT"/test/races/fixed/*.json) seeds=48,138,217,253,533,842,922,20
if ! has_patches; then # such a node refuses streams, and the cascade into a versioned table with which seed 253 cleans up
    mapfile -t replays < <(grep -L fragment "${replays[@]}")
    seeds=${seeds/253,/}
fi
expect "the oracle has no finding" "$LS_ROOT/test/races/run" --provider "$PROVIDER" --replay "${replays[@]}" \
    --seeds "$seeds" --timeout 40 --out "${LS_LOGS:-$LS_WORK}/races"
