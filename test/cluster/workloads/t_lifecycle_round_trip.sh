# After a migration to Galera and back, the printed advice brings back the health endpoint and the log's key.
# shellcheck source=test/cluster/lib/lifecycle.sh
. "$(dirname "$0")/lib/lifecycle.sh"
test_begin
expect "the oracle has no finding" lifecycle --replay "$LS_ROOT/test/lifecycle/replays/round_trip.steps"
expect "the migration has run" has_succeeded "migrate verify"
