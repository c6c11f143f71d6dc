# Short locks, mariadb-backup and a busy job on another node move no writer and close no session.
# shellcheck shell=bash source=test/cluster/lib/lifecycle.sh
. "$(dirname "$0")/lib/lifecycle.sh"
test_begin
expect "the oracle has no finding" lifecycle --replay "$LS_ROOT/test/lifecycle/replays/brief.steps"
