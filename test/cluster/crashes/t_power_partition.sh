# shellcheck shell=bash
# The server does not sync a partitioned table's .par file. A power cut of all nodes after ADD PARTITION, or in its middle, loses
# nothing.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must gcc -shared -fPIC -o "$LS_WORK/stop_at.so" stop_at.c
NODE_PRELOAD=$LS_WORK/stop_at.so
must cluster_start_on_disks 3 700
must sql 1 "CREATE DATABASE d; CREATE TABLE d.p (k VARCHAR(40) PRIMARY KEY) PARTITION BY RANGE COLUMNS (k) (PARTITION w VALUES LESS THAN ('w'))"

add() { sql 1 "ALTER TABLE d.p ADD PARTITION (PARTITION $1 VALUES LESS THAN ('$1'))"; }
is_stopped() { grep -q '^State:.T' "/proc/$(node_pid "$1")/status"; }

# comes_back PARTITIONS
comes_back() {
    for i in 1 2 3; do rm -f "$(node_dir "$i")"/data/stop_at* && node_launch "$i"; done
    for i in 1 2 3; do must node_wait "$i" 120; done
    expect "no acknowledged row is lost" nothing_lost a 2 d.p
    expect "the rows are equal" tables_equal "1 2 3" d.p
    for i in 1 2 3; do
        expect_same "node$i has the partitions" "$1" "$(sql "$i" "SELECT GROUP_CONCAT(PARTITION_NAME ORDER BY 1)
            FROM information_schema.PARTITIONS WHERE TABLE_SCHEMA = 'd'")"
    done
}

load_start a 1 d.p
must load_grows a
echo 0 >"$(node_dir 1)/data/stop_at"
must add x
must load_grows a
cp "$(node_dir 1)/data/stop_at.seen" "$LS_WORK/steps"
sleep 1
must power_cut 1 2 3
load_stop a
comes_back w,x

# The new file has its final name, which another sync on that file system has made durable.
step=$(awk '$2 == "rename" && $3 ~ /shadow/ { last = $1 } END { print last + 1 }' "$LS_WORK/steps")
must test "$step" -gt 1
for i in 1 2 3; do echo "$step" >"$(node_dir "$i")/data/stop_at"; done
add y 2>/dev/null &
for i in 1 2 3; do
    must wait_until 60 is_stopped "$i"
    must dd if=/dev/zero of="$(node_dir "$i")/disk/other" count=1 conv=fsync status=none
done
must power_cut 1 2 3
wait $!
comes_back w,x,y
