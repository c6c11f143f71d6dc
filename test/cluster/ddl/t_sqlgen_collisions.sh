# Sessions on all nodes write the same few keys of every kind of table, while a node is killed and rejoins. The nodes end equal.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
expect "the oracle has no finding" "$LS_ROOT/test/sqlgen/run" --provider "$PROVIDER" --workload collisions --seeds 7 --with crash,events \
    --shrink 0 --timeout 60 --out "${LS_LOGS:-$LS_WORK}/sqlgen"
