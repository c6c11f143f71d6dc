# The write-set log is on a Btrfs that another program fills. The node disconnects and rejoins, as on other file systems,
# although Btrfs would need a new block for each write.
. "$(dirname "$0")/lib.sh"
[ "$(id -u)" = 0 ] || die "this test mounts a file system and needs root"
need mkfs.btrfs
test_begin
NODES=3
logs=$LS_WORK/btrfs
must mkdir "$logs"
must truncate -s 400M "$logs.img"
must mkfs.btrfs --quiet "$logs.img" >/dev/null
must mount -o loop "$logs.img" "$logs"
LS_DISK[3]=$logs
server_owns "$logs"
must node_prepare 1
must node_prepare 2
NODE_OPTIONS="gcache.size=8M;gcache.dir=$logs" must node_prepare 3
must cluster_launch
must sql 1 "CREATE DATABASE t; CREATE TABLE t.b (k VARCHAR(40) PRIMARY KEY, b BLOB NOT NULL DEFAULT REPEAT('x', 4000))"
load_start a 1 t.b
must load_grows a
log_mark 3
# Btrfs frees blocks late, so one attempt does not fill it. Under a light load the node goes on by reusing its segments,
# so each attempt also writes more than they hold.
burst=$(printf 'INSERT INTO t.b (k) SELECT UUID() FROM t.seq_1_to_50;%.0s' {1..20})
has_noticed() {
    dd if=/dev/zero bs=64K conv=fsync >>"$logs/filler" 2>/dev/null
    sync -f "$logs"
    sql 1 "$burst"
    log_adds 3 "The disk of the write-set log is full" || node_is_dead 3
}
must wait_until 120 has_noticed
expect "the node disconnects" log_adds 3 "The disk of the write-set log is full"
expect "the other nodes go on" load_grows a
expect "its server runs" node_alive 3
load_stop a
must disk_clear "$logs"
must sync -f "$logs"
expect "with space it rejoins" node_wait 3
expect "by IST" came_back_by_ist 3
expect "and has every row" nothing_lost a 3 t.b
