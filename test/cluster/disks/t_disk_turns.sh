# All disks are nearly full, and one is freed. Only one of the other two nodes leaves then, so the cluster keeps its quorum.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_prepare 3
for i in 1 2 3; do must disk_make $i 600; done
must cluster_launch
must keys_table 1 t.k
fill() { fallocate -l $(($(disk_room "${LS_DISK[$1]}") - 25 * 1024))K "${LS_DISK[$1]}/filler"; }
count_left() { for i in 2 3; do log_says $i "Disconnecting from the cluster" && echo $i; done | wc -l; }
one_has_left() { [ "$(count_left)" -gt 0 ]; }

must fill 1
must cluster_wait_size 2 2 3
for i in 2 3; do must fill $i; done
expect "the last two nodes go on with full disks" sql 2 "DO SLEEP(2); INSERT INTO t.k VALUES ('full')"
must rm "${LS_DISK[1]}/filler"
must wait_until 60 one_has_left
expect "the freed node commits" wait_until 20 sql_within 5 1 "REPLACE INTO t.k VALUES ('freed')"
expect_same "and only one node has left" 1 "$(count_left)"
