# shellcheck shell=bash
# An SST over the replication port that fails where the joiner's script cannot go on. The joiner aborts, its half of the
# data does not start, and its next start prefers another donor.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
# shellcheck source=test/cluster/lib/sst.sh
. "$(dirname "$0")/lib/sst.sh"
must with_plugin
must tls_nodes 4
must node_start 1 --wsrep-new-cluster
must fill_table 1 96 # more than a tunnel buffers
for i in 2 3; do must node_start $i; done

ended() {
    must space_widen 4
    expect "the joiner ends" ends_within 60 4
    expect "and says so" log_says 4 "Will never receive state"
    node_kill 4
    log_forget 4
}

say "the donor's mariabackup is killed"
must join_slowly 4 2 --wsrep-sst-method=mariabackup
must kill -KILL "$(pgrep -s "$(node_pid 2)" -x mariadb-backup)"
ended
node_launch 4 --wsrep-new-cluster
expect "its half of the data cannot be bootstrapped" ends_within 60 4
expect "as it says" log_says 4 "not be safe to bootstrap"
node_kill 4
log_forget 4
must wait_until 60 node_is_synced 2
must node_start 4 --wsrep-sst-donor=node2,node3
expect "the next start passes over that donor" log_says 4 "requested state transfer from .*Selected .*node3"
expect "and has the same rows" tables_equal "1 4" t.big

say "the donor's server is killed"
must node_stop 4
log_forget 4
must node_wipe 4
must join_slowly 4 2 --wsrep-sst-method=mariabackup
node_kill 2
expect "the joiner names the cause" wait_until 60 log_says 4 "The donor left the cluster before the SST was complete"
ended

say "rsync fills the joiner's disk"
must node_wipe 4
must disk_make 4 600
must join_slowly 4 1
must disk_fill "${LS_DISK[4]}" 1024
must space_widen 4
expect "the joiner names its disk" wait_until 90 log_says 4 "the disk of .* is full"
expect "the donor fails the SST" wait_until 90 log_says 1 "State transfer to .* failed"
expect "and goes on" wait_until 60 node_is_synced 1
node_kill 4
must disk_clear "${LS_DISK[4]}"
log_forget 4
must node_start 4
expect "with space again, the SST is repeated" tables_equal "1 4" t.big
