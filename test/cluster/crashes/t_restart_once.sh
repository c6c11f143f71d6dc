# A rolling restart moves the writer once: the writer lets waiting nodes go first, and is followed by a node that has had its turn.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/planned.sh"
test_begin
must with_plugin
must cluster_start 3
for i in 1 2 3; do supervise $i; done
is_writer() { [ "$(status "$1" lockstep_writer)" = ON ]; }
# Each node logs the move that makes it the writer.
moves() { for i in 1 2 3; do grep -h "node$i is the writer: " "$(node_log $i)"; done | wc -l; }
must eventually is_writer 1
before=$(moves)

say "  on all nodes at once, and on the writer first"
managing 1 restart >"$LS_WORK/restart1" 2>&1 &
pids=$!
must wait_until 30 grep -q . "$LS_WORK/restart1"
for i in 2 3; do
    managing $i restart >"$LS_WORK/restart$i" 2>&1 &
    pids="$pids $!"
done
for pid in $pids; do expect "it succeeds" eval "wait $pid || ! cat '$LS_WORK'/restart?"; done
follow_pids
order=$(starts)
expect_same "the writer restarts last" 1. "${order:2}"
expect_same "and has moved once" $((before + 1)) "$(moves)"

say "  one after the other, with the writer in the middle"
writer=${order:1:1} waiting=1 first=${order:0:1}
must is_writer "$writer"
must exits_with 0 manage "$first" restart
must exits_with 0 manage "$writer" restart
expect "the node that has had its turn follows the writer" is_writer "$first"
must exits_with 0 manage $waiting restart
expect_same "so that is one move too" $((before + 2)) "$(moves)"
