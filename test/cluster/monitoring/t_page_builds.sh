# The live page shows a table that is being built ahead with each node's progress, or why a statement blocks the cluster.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=scripts/lib/browser.sh
. "$LS_ROOT/scripts/lib/browser.sh"
# shellcheck source=test/cluster/lib/ahead.sh
. "$(dirname "$0")/lib/ahead.sh"
ahead_begin
must spaces_make 3
must cluster_start 2
must ahead_table
must health_start 2
must browser_start 3
must browser_open "$(health_url 2 "/ui/#token=$HEALTH_TOKEN")"
reads() { [[ $(browser_text "$1") =~ $2 ]]; }
shows() { wait_until 60 reads "$@" || ! browser_text "$1"; }

slow 2
must ahead_launch 1 "ALTER TABLE t.m FORCE, $BY_COPY, LOCK=SHARED"
expect "the page names the statement" shows '#work' 'ALTER TABLE on t.m.*from node1.*writes to this table wait'
expect "a node that is ready" shows '#work' 'node1 ready'
expect "and one that copies" shows '#work' 'node2 [0-9][^a-z]*k? rows copied'
expect "the summary still has the risk of two nodes first" shows '#summary' '^. ?The cluster is healthy *One failure can stop the cluster'
fast
must ahead_succeeds
expect "the card goes with the statement" wait_until 30 browser_true 'document.querySelector("#running").hidden'

slow 1 2
must ahead_launch 1 "ALTER IGNORE TABLE t.m FORCE, $BY_COPY"
expect "a statement that blocks has its reason" shows '#work' 'all writes wait, because it is an ALTER IGNORE'
fast
must ahead_succeeds
