# commit.early: a transaction is visible on its node while the logs sync, and its client waits. If a power cut then takes it from
# the cluster, no client has had an OK, and that node becomes equal to the others by itself.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/early.sh"
profile_without binlog "nothing is visible early with it"
NODE_CNF="innodb-flush-log-at-trx-commit=1"
test_begin
must early_prepare
must cluster_start_on_disks 3 700
must keys_table 1 t.k

is_flushed() { [ "$(status 1 Innodb_lsn_flushed)" -ge "$1" ]; }

# begin_early NODE...: node1's database has a row on disk, and the logs of those nodes have not.
begin_early() {
    must wait_until 60 try_early is_visible "$@"
    must wait_until 10 is_flushed "$(status 1 Innodb_lsn_current)"
    position=$(status 1 wsrep_last_committed)
    log_mark 1
}
others_go_on() {
    let_go
    for i in 2 3; do node_launch "$i"; done
    for i in 2 3; do must node_wait "$i" 90; done
    expect "the cluster skips every seqno that node1 can have" test "$(status 2 wsrep_last_committed)" -ge $((position + 64))
    for i in 1 2 3 4; do must sql 2 "INSERT INTO t.k VALUES (UUID())"; done
}
isolate() { ! node_alive 1 || must sql 1 "SET GLOBAL wsrep_provider_options='gmcast.isolate=$1'"; }

# lose_early NODE...: these lose power, and nodes 2 and 3 go on without node1's early commit.
# Fails if the kernel has written it to one of their logs without a sync.
lose_early() {
    begin_early "$@"
    must power_cut "$@"
    expect "nodes $* lose power, and the client gets no OK" got_no_ok
    isolate 1
    others_go_on
    isolate 0
    has_row 2 "$key" || return 0
    node_alive 1 || node_launch 1
    must node_wait 1
    return 1
}

# The next write to node1's log is the certification result of its early commit.
begin_early 2 3
must disk_freeze 1
must rm "$(node_dir 2)/data/lag_sync" "$(node_dir 3)/data/lag_sync"
expect "a node that cannot store it blames its disk" wait_until 10 log_adds 1 "log has not completed a write"
must disk_thaw 1
wait "$writer"
must node_wait 1

must wait_until 120 lose_early 1 2 3
must node_start 1
# The kernel may have written the log without a sync.
expect "the origin finds that the cluster lacks its commit" log_adds 1 "has continued without its last transactions|may have committed early"
expect "and gets the cluster's rows" tables_equal "1 2 3" t.k

must wait_until 120 lose_early 2 3
expect "the running origin ends when it meets the cluster" ends_within 60 1
expect "and says why" log_adds 1 "has not confirmed transactions that this node has committed early"
must node_start 1
expect "its next start takes an SST" log_adds 1 "may have committed early"
expect "which makes it equal" tables_equal "1 2 3" t.k

must wait_until 120 lose_early 1 2 3
must rm "$(identity_file "$(node_dir 1)/data")"
must node_start 1
expect "without its identity and log, the seqno shows it" log_adds 1 "the cluster has skipped that seqno"
expect "and it gets the cluster's rows too" tables_equal "1 2 3" t.k
