# shellcheck shell=bash
# Database and log share a small disk, and more is written than it holds. The log gives way, with a gcache.size that is too
# large and without one, and no node leaves.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_prepare 3
must sed -i 's/gcache.size=64M/gcache.size=1G/' "$(node_dir 1)/my.cnf" "$(node_dir 2)/my.cnf"
must sed -i 's/gcache.size=64M;//' "$(node_dir 3)/my.cnf"
for n in 1 2 3; do must disk_make $n 500; done
must cluster_launch
must sql 1 "CREATE DATABASE t; CREATE TABLE t.b (id INT PRIMARY KEY, n INT, b LONGBLOB); INSERT INTO t.b VALUES (1, 0, REPEAT('x', 1000000))"

log_mib() { du -cm "$(node_dir "$1")"/data/lockstep-* | tail -n 1 | cut -f 1; }
# write COUNT: 2 MB each, for the two images of the row.
write() { sql 3 "$(for _ in $(seq "$1"); do echo 'UPDATE t.b SET n = n + 1;'; done)"; }
none_has_left() { ! any_log_says "Disconnecting from the cluster" && cluster_wait_size 3 1 2 3; }

# A galera.cache of 128 MiB would leave 65 MiB of this free.
must disk_fill "${LS_DISK[3]}" $(((193 - $(log_mib 3)) * 1024))
expect "500 MB are written" write 250
must none_has_left
expect "that gcache.size does not fit is logged" log_says 1 "no space for gcache.size .1024 MiB"
is_below() { [ "$(log_mib "$1")" -le "$2" ]; }
expect "the log's floor suits the disk" wait_until 100 is_below 3 40

# Another file takes the space at once: the log of node2 has old segments to give.
expect "the log keeps what fits" test "$(log_mib 2)" -gt 80
must fallocate -l "$(($(disk_room "${LS_DISK[2]}") - 20 * 1024))K" "${LS_DISK[2]}/other"
# It shrinks until 192 MiB are free, less its spare segment, or until it is at its floor.
gave_way() { [ "$(disk_room "${LS_DISK[2]}")" -ge $((180 * 1024)) ] || is_below 2 40; }
expect "and gives it up for another file" wait_until 60 gave_way
must write 5
expect "no node has left" none_has_left
expect "all have the same rows" tables_equal "1 2 3" t.b
