# A cluster of 0.5.0 with log_bin loses power, and starts with this release, also on a node that has tagged its Xids. Every binary log
# has each row once, and an asynchronous replica goes on.
# shellcheck shell=bash source=test/cluster/lib/upgrades.sh
. "$(dirname "$0")/lib/upgrades.sh"
# shellcheck source=test/cluster/lib/binlog.sh
. "$(dirname "$0")/lib/binlog.sh"
test_begin
NODE_CNF="$BINLOG_CNF
sync-binlog=1
innodb-flush-log-at-trx-commit=1"
cluster_of_release 7bb769e1 700
must keys_table 1 t.own
must follower_start 4 1

# outage NAME: a power cut under writes.
outage() {
    local name=$1 i
    for i in 1 2 3; do
        must sql "$i" "$(printf 'DO 0; %.0s' {1..5000}) SET wsrep_on = OFF, gtid_domain_id = 9; INSERT INTO t.own VALUES ('$name')"
    done
    must writers_start "$name" 2 1 2 3
    must power_cut 1 2 3
    must sql 4 "STOP SLAVE IO_THREAD" # a source that is not ready yet refuses half of its login
    writers_stop
    for i in 1 2 3; do node_launch "$i"; done
    for i in 1 2 3; do must node_wait "$i" 120; done
    must sql 4 "START SLAVE"
    for i in 1 2 3; do must sql "$i" "INSERT INTO t.k VALUES (UUID())"; done
    expect "$name: nothing acknowledged is lost" writers_lost_nothing 1
    binlogs_are_right "$name" 1 2 3
    expect "$name: the replica has the same rows" wait_until 30 follower_is_equal 4 1
}

must sql 1 "SET GLOBAL wsrep_provider_options = 'commit.tag_xids=yes'"
outage upgrade # node1 finds tagged Xids, and the other nodes prepared transactions
expect_same "an Xid is the seqno now" "$(status 1 wsrep_last_committed)" "$(binlog_xids 1 | tail -n 1)"
outage again
