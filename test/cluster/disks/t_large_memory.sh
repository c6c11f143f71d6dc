# shellcheck shell=bash
# A transaction commits although it is larger than the memory that any node may still take. So do an IST, a start after a crash,
# the archiver and a restore. LARGE_MIB sets its size, and LARGE_KEY=yes encrypts the logs.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
. "$(dirname "$0")/lib/large.sh"
test_begin
need prlimit
[ -z "$(sanitizer_preload)" ] || test_skip "a sanitizer needs more memory than the limit"
mib=${LARGE_MIB:-100}
spare_kib=$((64 << 10))
patience=$((60 + mib / 4))
[ "${LARGE_KEY:-no}" = no ] || must with_log_key
NODE_CNF="innodb-log-file-size=128M
innodb-doublewrite=0"
must with_plugin
must cluster_start 3
must large_table 1
must large_insert 1 0 1
must tables_equal "1 2 3" t.w
must backs_up 0 1

# RLIMIT_DATA counts all private memory that can be written, and no shared mapping of a file.
data_kib() { awk '/^VmData/ { print $2 }' "/proc/$1/status"; }
limit_memory() { (as_server prlimit --pid "$1" --data=$((($(data_kib "$1") + spare_kib) << 10)):); }
# limited KIB COMMAND...: the processes that it starts have that limit.
limited() {
    local rc=0
    ulimit -S -d "$1"
    "${@:2}" || rc=$?
    ulimit -S -d unlimited
    return $rc
}
node_kib=$(($(data_kib "$(node_pid 3)") + spare_kib))
for n in 1 2 3; do must limit_memory "$(node_pid $n)"; done

log_mark 1 2 3
must large_insert 1 1 "$mib"
for n in 2 3; do expect "node$n applies $mib MiB with 64 MiB to spare" wait_until $patience has_large_rows $n 1 "$mib"; done
expect "no node has left" eval "! log_adds 1 'New COMPONENT' && cluster_wait_size 3 1 2 3"
expect "the files end with the transaction" wait_until 30 spills_are_gone
[ "$mib" -le 200 ] || exit 0 # the rest would take minutes

node_kill 3
must cluster_wait_size 2 1 2 # the view has a seqno too, and must not follow the transaction
must large_insert 2 2 "$mib"
seqno=$(status 2 wsrep_last_committed)
must limited $node_kib node_launch 3
must node_wait 3 $patience
expect "a crashed node reads such a log, and takes such a write-set by IST" came_back_by_ist 3
expect "all nodes have the same rows" tables_equal "1 2 3" t.w

sum=$(table_sum 1 t.w)
expect "the archiver copies it" limited $spare_kib archive_all 1
expect "undo reads it" limited $spare_kib exits_with 0 connected 1 undo "$seqno" --dry-run
expect "a restore applies it" limited $node_kib restores_to 0 4 --to latest --server-option innodb-buffer-pool-size=64M
must node_start 4 --wsrep-new-cluster
expect_same "  and has the same rows" "$sum" "$(table_sum 4 t.w)"
