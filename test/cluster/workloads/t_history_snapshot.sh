# With snapshots, a history under crashes has no lost update and no read skew, which repeatable reads allow.
. "$(dirname "$0")/lib.sh"
test_begin
expect "nothing is found that is promised not to be" \
    "$LS_ROOT/test/history/run" --provider "$PROVIDER" --snapshot --seconds 15 --faults kill,stop,all
