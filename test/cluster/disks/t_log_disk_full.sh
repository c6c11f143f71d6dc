# All disks of the write-set logs are full. A write-set that does not fit is refused on each node, and no server aborts, whatever its size.
. "$(dirname "$0")/lib.sh"
[ "$(id -u)" = 0 ] || die "this test mounts small file systems and needs root"
test_begin
umount_all() { for n in 1 2 3; do umount -l "$LS_WORK/small$n" 2>/dev/null; done; }
trap 'rc=$?; umount_all; (exit $rc); test_end' EXIT
NODES=3
for n in 1 2 3; do
    must mkdir "$LS_WORK/small$n"
    must mount -t tmpfs -o size=100m lockstep-log "$LS_WORK/small$n"
    server_owns "$LS_WORK/small$n"
    NODE_OPTIONS="gcache.size=16M;gcache.dir=$LS_WORK/small$n" must node_prepare $n
done
must cluster_launch
must sql 1 "CREATE DATABASE t; CREATE TABLE t.b (id INT AUTO_INCREMENT PRIMARY KEY, b LONGBLOB)"
for n in 1 2 3; do must disk_fill "$LS_WORK/small$n" 0; done

insert() { sql "$1" "INSERT INTO t.b (b) VALUES (REPEAT('x', $2))"; }
is_refused() { ! insert "$1" "$2" 2>/dev/null && log_adds "$1" "is refused: it does not fit on the disk"; }
for bytes in 15000000 5000000; do
    for n in 1 2 3; do
        log_mark $n
        expect "node$n refuses $bytes bytes" is_refused $n $bytes
    done
done
expect "the cluster is whole" cluster_wait_size 3 1 2 3
expect "and takes what fits" insert 2 100

# Each of these fits alone. A node may disconnect for them.
inserts=()
for i in $(seq 24); do
    insert $((i % 3 + 1)) $((i % 2 ? 900000 : 60000)) 2>/dev/null &
    inserts+=($!)
done
sleep 2
for n in 1 2 3; do expect "node$n survives many smaller ones" node_alive $n; done
for n in 1 2 3; do must disk_clear "$LS_WORK/small$n"; done
wait "${inserts[@]}"
expect "with space the cluster is whole" cluster_wait_size 3 1 2 3
expect "and takes the large write-set" wait_until 30 insert 1 15000000
expect "all nodes have the same rows" tables_equal "1 2 3" t.b
