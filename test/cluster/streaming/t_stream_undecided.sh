# shellcheck shell=bash
# The origin of a streaming transaction loses the primary component. A commit fragment in flight waits for its fate,
# and is whole or absent on every node; a rollback that cannot be sent still frees the rows everywhere.
# shellcheck source=test/cluster/lib/streams.sh
. "$(dirname "$0")/lib/streams.sh"
test_begin
NODE_OPTIONS="evs.suspect_timeout=PT3S;"
must spaces_make 3
must cluster_start 3
must streams_table

deafen() { space_deafen 1 2 && space_deafen 1 3; }
is_committing() { [ "$(sql 1 "SET wsrep_on=OFF; SELECT COUNT(*) FROM information_schema.processlist WHERE info='COMMIT'")" = 1 ]; }
fails() { session_answer "$1" | grep -q '^ERROR'; }

# Its packets arrive, the answers do not: the other nodes commit.
must stream_open heard 1
must stream_finish heard
must deafen
session_send heard COMMIT
must wait_until 30 not_primary 1
expect "the other nodes have committed it" wait_until 30 has_rows heard 5 "2 3"
expect "its client still waits" is_committing
must space_heal 1
expect "and is told of the commit" is_silent session_answer heard
must node_wait 1
expect "the origin has all its rows too" has_rows heard 5 1

# Nothing arrives.
must stream_open unheard 1
must stream_finish unheard
must stream_open rolled 1
must stream_open idle 1
must space_cut 1
session_send unheard COMMIT
expect "a rollback does not wait for the network" answers rolled ROLLBACK
must wait_until 30 not_primary 1
must cluster_wait_size 2 2 3
must space_mend 1
expect "a commit that was never ordered fails" fails unheard
must node_wait 1
session_send idle COMMIT
expect "so does that of a stream that was idle" fails idle
for name in unheard rolled idle; do expect "'$name' has left no row" has_rows "$name" 0 "1 2 3"; done

# The server is stopped while it waits, and finds the commit in the log when it is back.
must stream_open stopped 1
must stream_finish stopped
must deafen
session_send stopped COMMIT
must wait_until 30 not_primary 1
must wait_until 30 has_rows stopped 5 "2 3"
expect "a shutdown does not wait for the commit" node_stop 1 30
must space_heal 1
log_mark 1
must node_start 1
expect "the origin has all its rows" has_rows stopped 5 1
expect "by IST" came_back_by_ist 1
streams_are_over "1 2 3"
