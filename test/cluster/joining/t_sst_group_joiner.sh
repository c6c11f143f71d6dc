# shellcheck shell=bash
# An SST over the replication port whose joiner loses its network, is killed, leaves the allow list or fills its disk.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
# shellcheck source=test/cluster/lib/sst.sh
. "$(dirname "$0")/lib/sst.sh"
must with_plugin
must tls_nodes 3
must node_start 1 --wsrep-new-cluster
must fill_table 1 32
must node_start 2

# again: an empty joiner on a full link, and logs that start here.
again() {
    must wait_until 60 node_is_synced 1
    node_kill 3
    log_forget 3
    must node_wipe 3
    must cluster_wait_size 2 1 2
    log_mark 1
}

say "mariabackup: the network is cut for a while"
must join_slowly 3 1 --wsrep-sst-method=mariabackup
must space_cut 3
expect "the donor notices" wait_until 60 log_says 1 "SST connection to node3 is lost"
must space_widen 3
must space_mend 3
expect "the joiner gets its SST" node_wait 3 120
expect "which has resumed" log_says 3 "SST from node1 resumes"
expect "the same rows" tables_equal "1 3" t.big

say "rsync: the network is cut for longer than sst.timeout"
again
must sql 1 "SET GLOBAL wsrep_provider_options='sst.timeout=PT3S'"
must join_slowly 3 1
must space_cut 3
expect "the donor gives up" wait_until 60 log_adds 1 "SST failed: no connection to the replication port of node3 for 3 s"
expect "and takes writes again" wait_until 60 sql 1 "UPDATE t.big SET b = 'after the cut' WHERE id = 1"
must space_widen 3
must space_mend 3
expect "the joiner goes on" node_wait 3 120
expect "with another donor" log_says 3 "SST from node2: .* compressed to"
expect "the same rows" tables_equal "1 3" t.big
must sql 1 "SET GLOBAL wsrep_provider_options='sst.timeout=PT1H'"

say "rsync: the joiner is killed"
again
must join_slowly 3 1
node_kill 3
must space_widen 3
expect "the donor does not wait for sst.timeout" wait_until 60 log_adds 1 "SST failed: cannot connect to the replication port of node3"
must wait_until 60 node_is_synced 1
log_forget 3
must node_start 3
expect "the next start repeats the SST" log_says 3 "SST received:"
expect "the same rows" tables_equal "1 3" t.big

say "the joiner is removed from the allow list while it waits"
again
for i in 1 2; do must sql $i "SET GLOBAL wsrep_desync=ON"; done
node_launch 3 --wsrep-sst-donor=node1
must wait_until 60 log_says 3 "connection established to .*$(node_host 1)"
must wait_until 60 log_says 3 "Waiting for a donor"
must sql 1 "SET SESSION wsrep_on=OFF; INSERT INTO mysql.wsrep_allowlist VALUES ('$(node_host 1)'), ('$(node_host 2)')"
for i in 1 2; do must sql $i "SET GLOBAL wsrep_desync=OFF"; done
expect "the donor refuses" wait_until 60 log_adds 1 "SST failed: .*not in the allow list"
expect "the joiner, which has no other donor, ends" ends_within 60 3
expect "and says why" log_says 3 "Will never receive state.*could not send the SST"
must sql 1 "SET SESSION wsrep_on=OFF; DELETE FROM mysql.wsrep_allowlist"

say "mariabackup: the joiner's disk fills"
again
must disk_make 3 600
must join_slowly 3 1 --wsrep-sst-method=mariabackup
must disk_fill "${LS_DISK[3]}" 1024
must space_widen 3
expect "the joiner ends" ends_within 90 3
expect "and names its disk" log_says 3 "SST failed: the disk of .* is full"
expect "the donor goes on" wait_until 60 node_is_synced 1
node_kill 3
must disk_clear "${LS_DISK[3]}"
log_forget 3
must node_start 3
expect "with space again, the SST is repeated" log_says 3 "SST received:"
expect "the same rows" tables_equal "1 3" t.big
