# shellcheck shell=bash
# A disk that refuses a few blocks in the middle of a large entry, and takes all the others. The kernel reports that only once,
# while the entry is still being written. The commit is not acknowledged, and the node leaves.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
[ "$(id -u)" = 0 ] || die "a disk with bad blocks needs root"
need mkfs.ext4 filefrag fallocate
test_begin
store=$LS_WORK/store disk=$LS_WORK/log
LS_DISK=([1]=$disk [2]=$store) # unmounted at the end
must mkdir "$store" "$disk"
must mount -t tmpfs -o size=301M tmpfs "$store"
must truncate -s 300M "$store/image"
must mkfs.ext4 -q -F -b 4096 -m 0 -E lazy_itable_init=0,lazy_journal_init=0 "$store/image"
must mount -o loop "$store/image" "$disk"
server_owns "$disk"
NODE_OPTIONS="gcache.dir=$disk"
must cluster_start 1
must sql 1 "CREATE DATABASE t; CREATE TABLE t.b (i INT PRIMARY KEY, b LONGBLOB)"

# The image gets a hole in every 16 MiB of free space, and its own file system has no room to fill one.
spoil_free_space() {
    local first last block
    sync -f "$disk" && fallocate -l "$(($(disk_room "$disk") - 1024))K" "$disk/free" && sync -f "$disk" &&
        fallocate -l 300M "$store/image" || return 1
    while read -r first last; do
        for block in $(seq $((first + 1000)) 4096 "$last"); do
            fallocate --punch-hole -o $((block * 4096)) -l 4096 "$store/image" || return 1
        done
    done < <(filefrag -e "$disk/free" | awk -F '[:. ]+' '$2 ~ /^[0-9]+$/ { print $5, $6 }')
    rm "$disk/free" && sync -f "$disk" && ! cat /dev/zero >"$store/filler" 2>/dev/null
}

must spoil_free_space
expect "small commits go on" sql 1 "INSERT INTO t.b VALUES (0, '')"
expect "the large one gets an error" refused 1180 1 "INSERT INTO t.b SELECT seq, REPEAT('x', 1000000) FROM t.seq_1_to_40"
expect "the node says why it leaves" wait_until 30 log_says 1 'leaves the cluster. Check the disk'
expect "and its server ends" ends_within 60 1
