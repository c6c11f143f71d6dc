# shellcheck shell=bash
# A running node closes the old segments of a long log, and gives their space back when other files fill the disk.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
[ "$(id -u)" = 0 ] || die "this test mounts a small file system and needs root"
test_begin
must with_plugin
NODES=1
disk=$LS_WORK/log
end_with_unmount() {
    local rc=$?
    umount -l "$disk" 2>/dev/null
    (exit $rc)
    test_end
}
trap end_with_unmount EXIT
must mkdir "$disk"
must mount -t tmpfs -o size=1600m lockstep-log "$disk"
server_owns "$disk"
NODE_OPTIONS="gcache.dir=$disk" must node_prepare 1
must sed -i 's/gcache.size=64M;//' "$(node_dir 1)/my.cnf"
must node_start 1 --wsrep-new-cluster

mib() { echo $(($(status 1 "$1") >> 20)); }
at_most() { [ "$(mib "$1")" -le "$2" ]; }
at_least() { [ "$(mib "$1")" -ge "$2" ]; }
few_are_open() { [ "$(find "/proc/$(node_pid 1)/fd" -lname "$disk/lockstep-0*" | wc -l)" -le 8 ]; }

expect "the limit is a fifth of the disk" eval "wait_until 30 at_least lockstep_log_limit_bytes 315 && at_most lockstep_log_limit_bytes 320"
must sql 1 "CREATE DATABASE t; CREATE TABLE t.b (id INT PRIMARY KEY, n INT, b LONGBLOB); INSERT INTO t.b VALUES (1, 0, REPEAT('x', 1000000))"
must sql 1 "$(for _ in $(seq 120); do echo 'UPDATE t.b SET n = n + 1;'; done)"
expect "what is older than a minute is closed" wait_until 150 few_are_open
expect "and kept" at_least lockstep_log_bytes 230
expect_same "from the first seqno on" 1 "$(status 1 lockstep_log_first_seqno)"

must sql 1 "SET GLOBAL wsrep_provider_options='log.disk_share=12'"
expect "a smaller share takes effect at once" wait_until 30 at_most lockstep_log_bytes $((192 + 16))
expect "and removes no more than it must" at_least lockstep_log_bytes 160
must fallocate -l 600M "$disk/ballast"
expect "the log shrinks to its minimum when space runs short" wait_until 30 at_most lockstep_log_bytes $((128 + 16))
expect "writes go on" sql 1 "UPDATE t.b SET n = 0"
must rm "$disk/ballast"
expect "the limit rises again" wait_until 30 at_least lockstep_log_limit_bytes 180
