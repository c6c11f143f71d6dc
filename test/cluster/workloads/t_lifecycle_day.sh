# HAProxy keeps a writer during a migration, a dump, a purge job, a backup and a report on the writer.
# shellcheck source=test/cluster/lib/lifecycle.sh
. "$(dirname "$0")/lib/lifecycle.sh"
test_begin
expect "the oracle has no finding" lifecycle --replay "$LS_ROOT/test/lifecycle/replays/day.steps"
