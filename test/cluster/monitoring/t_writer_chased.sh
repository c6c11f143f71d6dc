# A lock that follows the writer moves it later each time, and status warns. A slow disk moves it once.
# shellcheck shell=bash source=test/cluster/lib/keeps_writer.sh
. "$(dirname "$0")/lib/keeps_writer.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
test_begin
must gcc -shared -fPIC -o "$LS_WORK/lag_sync.so" "$LS_ROOT/test/cluster/lag_sync.c"
NODE_PRELOAD=$LS_WORK/lag_sync.so
proxied_cluster
writer() { status 1 lockstep_writer_name | tr -dc 0-9; }
has_left() { [ "$(writer)" != "$1" ]; }

say "  a slow disk"
must commits 1 50
touch "$(node_dir 1)/data/lag_sync"
commits_and_left() { commits 1 1 && has_left 1; }
expect "the writer moves" wait_until 90 commits_and_left
expect "for that reason" shows 2 lockstep_writer_reason "the disk of node1 synced many times slower"
rm "$(node_dir 1)/data/lag_sync"
must commits 2 100
expect "status has the time of the move" eventually ctl_exits 0 2 status --json
expect "in its JSON" ctl_json "abs(j['writer_since'] - $(date +%s)) < 90"
must ctl_exits 0 2 status
expect "and in its text" ctl_said "is the writer: the disk of node1 .* \(at 20"

say "  a lock that follows the writer"
must make_writer 1
for i in 1 2 3; do expect "the time is an option" sql $i "SET GLOBAL wsrep_provider_options = 'writer.stall_timeout=PT1S'"; done
for least in 1 3 9; do
    at=$(writer)
    session_open lock "$at"
    must session lock "LOCK TABLES t.l READ"
    began=$SECONDS
    sql "$at" "INSERT INTO t.l VALUES (UUID())" &
    waiter=$!
    must wait_until 40 has_left "$at"
    expect "the move takes at least $least s" test $((SECONDS - began)) -ge $least
    session_close lock
    must wait $waiter
done
expect "status warns" ctl_exits 1 1 status
expect "of the moves" ctl_said "The writer has moved 3 times"
must ctl_exits 0 1 switchover "node$(($(writer) % 3 + 1))"
expect "until the operator has chosen a writer" eventually ctl_exits 0 1 status
