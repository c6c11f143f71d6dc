# A history under faults and power cuts, while the cluster is short of CPU and commits in batches.
. "$(dirname "$0")/lib.sh"
test_begin
expect "nothing is found that is promised not to be" \
    "$LS_ROOT/test/history/run" --provider "$PROVIDER" --beats --snapshot --seconds 30 --faults kill,stop,power,power_all
