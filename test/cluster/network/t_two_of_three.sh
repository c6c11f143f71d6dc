# Any two of three nodes serve with every commit, whichever failed first. A node with an emptied disk has no vote from before.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
test_begin
must with_plugin
must cluster_start 3
must keys_table 1 t.k
must tables_equal "1 2 3" t.k

write() { sql "$1" "REPLACE INTO t.k VALUES ('$2')" 2>/dev/null; }
rows() { sql "$1" "SET wsrep_sync_wait=1; SELECT GROUP_CONCAT(k ORDER BY k) FROM t.k"; }
position() { "$(ctl_program)" --defaults-file="$(node_dir "$1")/my.cnf" --socket="$(node_dir "$1")/sock" position --json </dev/null; }

node_kill 3
expect "a crashed node leaves the view" cluster_wait_size 2 1 2
must write 2 a
log_mark 1 3
node_kill 2
must wait_until 60 not_primary 1
position 3 >"$LS_WORK/3.json"
expect "recover refuses what a start can do" exits_with 4 ctl_recover 1 --yes "$LS_WORK/3.json"
expect "  and says so" ctl_said "These survivors have a quorum"
expect "the survivor names the node that can help" wait_until 60 log_adds 1 "Node node3 failed earlier, and has kept its vote"
must node_start 3
expect "the first to fail restores the quorum" wait_until 60 write 1 b
expect "  by IST" came_back_by_ist 3
expect_same "  with every commit" a,b "$(rows 3)"
expect "  in a view of two" cluster_wait_size 2 1 3

must write 3 c
node_kill 1
node_kill 3
node_launch 2
node_launch 3
for i in 2 3; do must node_wait "$i" 90; done
expect_same "so does the second, also when both nodes start" a,b,c "$(rows 2)"

must node_stop 2
expect "after a clean stop the last node goes on" wait_until 60 write 3 d
must node_start 2
node_kill 2
must wait_until 60 not_primary 3
must node_wipe 1
log_mark 1
node_launch 1
must wait_until 60 log_adds 1 "waiting for a primary component; connected to: node3"
expect "an emptied node has no vote" refused 1047 3 "INSERT INTO t.k VALUES ('refused')"
must node_start 2
must node_wait 1 90
expect_same "all acknowledged rows are there, and no other" a,b,c,d "$(rows 1)"
