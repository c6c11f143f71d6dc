# Short runs of the SQL generator, the races and the lifecycle test on nodes without patches, under the oracles that patched nodes have.
# shellcheck shell=bash source=test/cluster/lib/lifecycle.sh
. "$(dirname "$0")/lib/lifecycle.sh"
test_begin
export PATCHES=no
out=${LS_LOGS:-$LS_WORK}
expect "random statements and bursts leave no finding" "$LS_ROOT/test/sqlgen/run" --provider "$PROVIDER" --seeds 5 \
    --only forms,repeats,one_query,bulk_execution --steps 0 --shrink 0 --timeout 60 --out "$out/sqlgen"
expect "nor do races" "$LS_ROOT/test/races/run" --provider "$PROVIDER" --seeds 13 --timeout 40 --out "$out/races"
expect "nor does a cluster that init and join have set up" lifecycle --seed 3311 --steps 1 --only power_cut
