# After a migration to Galera and back, the printed advice brings back the health endpoint and the log's key.
# shellcheck source=test/cluster/lifecycle.sh
. "$(dirname "$0")/lifecycle.sh"
test_begin
expect "the oracle has no finding" lifecycle --replay "$LS_ROOT/test/lifecycle/replays/round_trip.steps"
expect "the migration has run" has_succeeded "migrate verify"
