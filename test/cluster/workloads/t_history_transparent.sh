# With cluster.transparent=yes, the histories of named locks, sequences, locking reads and events under faults are those of a single
# server. With the switch off, the same checker fails each of them.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
history=$LS_ROOT/test/history/transparent
test_begin
expect "the checker finds what is planted" "$history/test_anomalies.py" --quiet
expect "nothing is found with the switch on" "$history/run" --provider "$PROVIDER" --minutes 2 --seed 1 ${LS_LOGS:+--logs "$LS_LOGS"}

"$history/run" --provider "$PROVIDER" --off --minutes 0.3 --seed 1 --patience 10 --faults switchover >"$LS_WORK/off"
expect_same "with the switch off the run fails" 1 $?
is_found() { awk -F ': ' -v name="  $1" '$1 == name && $2 > 0 { found = 1 } END { exit !found }' "$LS_WORK/off"; }
for finding in "two holders" "missed commit" repeated "double booking" "not on the writer"; do
    expect "  for: $finding" is_found "$finding"
done
