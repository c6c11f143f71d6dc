# shellcheck shell=bash
# An OK is true however the client sends its SQL. A rollback ends its query, the server repeats only a statement that has left no trace,
# and a replayed commit does not answer for the rest of its statement. COST=yes prints how often ordinary writes get error 1213.
# shellcheck source=test/cluster/lib/transparent.sh
. "$(dirname "$0")/lib/transparent.sh"
without_switch
other_engines keep
test_begin
must with_plugin
must cluster_start 2
answers_of() { "$LS_ROOT/test/cluster/commits/answers.py" "$1" "$(node_dir 1)/sock" "$(node_dir 2)/sock"; }

if [ -n "${COST:-}" ]; then
    expect "ordinary writes get no other error" answers_of rates
    exit
fi
expect "no statement of a query runs after its transaction was rolled back" answers_of queries
expect "a bulk statement that was rolled back gets the error" answers_of bulks
expect "a statement is repeated only if its first attempt has left no trace" answers_of retries
expect "a replay gives OK only to a statement that has done all its work" answers_of replays
[ "${LOCKSTEP_SERVER_PATCHES:-}" != no ] || exit 0
must sql 1 "DROP DATABASE a"
must transparent_set yes 1 2
expect "cluster.transparent repeats the same statements" answers_of retries
