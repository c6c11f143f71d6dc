# One short seed of the lifecycle test: an undo, a power cut of all nodes and a repair leave every write, and a backup that restores.
# test/lifecycle/README.md describes the oracle, and how to replay a finding.
# shellcheck source=test/cluster/lib/lifecycle.sh
. "$(dirname "$0")/lib/lifecycle.sh"
test_begin
expect "the models find what they should" env -C "$LS_ROOT/test" /usr/bin/python3 -B -m unittest lifecycle.test_models
expect "the oracle has no finding" lifecycle --seed 3311 --steps 3 --only power_cut,undo,repair
for command in undo repair restore; do expect "$command has succeeded" has_succeeded $command; done
