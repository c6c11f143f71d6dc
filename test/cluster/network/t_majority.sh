# Which members count for quorum: five nodes survive two failures, removed and cleanly stopped nodes do not count, two nodes need an
# arbitrator, and weights count.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must with_plugin
must cluster_start 5
must keys_table 1 t.k

# has_voters COUNT: node5 has so many members, and all vote.
has_voters() {
    cluster_has_size 5 "$1" && [ "$(status 5 lockstep_members | grep -o 'weight [0-9]\(;\|$\)' | wc -l)" = "$1" ]
}
write() { sql 5 "REPLACE INTO t.k VALUES ('$1')" 2>/dev/null; }
# goes_on COUNT KEY: node5 commits that row in a primary component of so many members.
goes_on() { wait_until 60 has_voters "$1" && wait_until 60 write "$2"; }

must goes_on 5 a
kill -KILL "$(node_pid 1)" "$(node_pid 2)"
for i in 1 2; do node_kill "$i"; done
expect "five nodes survive two failures at once" goes_on 3 b
node_kill 3
expect "the removed nodes do not count, so two of the five go on" goes_on 2 c
must node_stop 4
expect "nor does one that has shut down cleanly" goes_on 1 d

must node_start 4
must goes_on 2 e
node_kill 4
expect "one of two nodes has no quorum" wait_until 60 not_primary 5
expect "and refuses writes" refused 1047 5 "INSERT INTO t.k VALUES ('refused')"
must node_start 4
must node_wait 5
must arbitrator_launch 3
must goes_on 3 f
node_kill 4
expect "with an arbitrator it goes on" goes_on 2 g

must sql 5 "SET GLOBAL wsrep_provider_options='pc.weight=2'"
must write h
node_kill 3
expect "one of two members goes on with more than half of the weight" goes_on 1 i
must node_start 4
expect_same "the acknowledged rows are there, and no other" a,b,c,d,e,f,g,h,i \
    "$(sql 4 "SET wsrep_sync_wait=1; SELECT GROUP_CONCAT(k ORDER BY k) FROM t.k")"
