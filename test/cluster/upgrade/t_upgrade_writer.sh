# A rolling upgrade never has two writers, and none only while it moves. Raising the format does not move it.
# shellcheck shell=bash source=test/cluster/lib/upgrades.sh
. "$(dirname "$0")/lib/upgrades.sh"
# shellcheck source=test/cluster/lib/one_writer.sh
. "$(dirname "$0")/lib/one_writer.sh"
test_begin
must with_plugin
must spaces_make 3
cluster_of_release $PREVIOUS
for i in 1 2 3; do must health_start $i; done
writers_watch
GAP_MS=3000 # as long as HAProxy holds a new connection

# replace HOW NODE [ARG]: while it is the writer.
replace() {
    local since said moves twice gap
    must ctl_exits 0 "$2" switchover "node$2"
    must ctl_exits 0 "$2" switchover --any
    must wait_until 20 health_is "$2" /writer 200
    since=$(writers_now)
    sleep 0.3
    must "node_$1" "$2"
    must wait_until 20 has_writer
    must node_start "${@:2}"
    read -r said moves twice gap <<<"$(writers_judged "$since")"
    say "    $1 node$2: $said answers, $moves moves, $gap ms without a writer"
    expect "the writer has moved" [ "$moves" -ge 1 ]
    expect "soon" [ "$gap" -lt $GAP_MS ]
}

replace stop 1
replace stop 2
replace kill 1
replace stop 3

say "  the format is raised"
must wait_until 20 has_writer
since=$(writers_now)
expect "upgrade-format works" ctl_exits 0 1 upgrade-format --yes
for i in 1 2 3; do must wait_until 10 has_format "$i" 11; done
sleep 1
read -r _ moves _ gap <<<"$(writers_judged "$since")"
say "    $gap ms without a writer"
expect_same "without a move" 0 "$moves"
replace kill 2
replace stop 3
read -r _ _ twice _ <<<"$(writers_judged)"
expect_same "never two writers" 0 "$twice"
