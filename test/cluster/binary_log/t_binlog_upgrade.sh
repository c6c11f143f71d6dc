# A cluster of 0.5.0 with log_bin is upgraded node by node, and loses power on the way. Its crashed files open with either value of
# commit.tag_xids. Every binary log has each row once, and an asynchronous replica goes on.
# shellcheck shell=bash source=test/cluster/upgrades.sh
. "$(dirname "$0")/upgrades.sh"
# shellcheck source=test/cluster/binlog.sh
. "$(dirname "$0")/binlog.sh"
test_begin
NODE_CNF="$BINLOG_CNF
sync-binlog=1
innodb-flush-log-at-trx-commit=1"
cluster_of_release 7bb769e1 700
must keys_table 1 t.own
must follower_start 4 1

tag() { sql "$1" "SET GLOBAL wsrep_provider_options = 'commit.tag_xids=$2'"; }
tag_at_start() { sed -i "s/commit.tag_xids=[a-z]*;//; s/^wsrep.provider.options *= *\"/&commit.tag_xids=$2;/" "$(node_dir "$1")/my.cnf"; }
# outage NAME OLD_NODE...: a power cut under writes. Those nodes start with the old release again.
outage() {
    local name=$1 i
    shift
    for i in 1 2 3; do
        must sql "$i" "$(printf 'DO 0; %.0s' {1..5000}) SET wsrep_on = OFF, gtid_domain_id = 9; INSERT INTO t.own VALUES ('$name')"
    done
    must writers_start "$name" 2 1 2 3
    must power_cut 1 2 3
    must sql 4 "STOP SLAVE IO_THREAD" # a source that is not ready yet refuses half of its login
    writers_stop
    for i in 1 2 3; do
        if [[ " $* " = *" $i "* ]]; then node_launch "$i" "$old"; else node_launch "$i"; fi
    done
    for i in 1 2 3; do must node_wait "$i" 120; done
    must sql 4 "START SLAVE"
    for i in 1 2 3; do must sql "$i" "INSERT INTO t.k VALUES (UUID())"; done
    expect "$name: nothing acknowledged is lost" writers_lost_nothing 1
    binlogs_are_right "$name" 1 2 3
    expect "$name: the replica has the same rows" wait_until 30 follower_is_equal 4 1
}
restart() {
    must node_stop "$1"
    must node_start "$@"
}

restart 3
must tag 1 yes
outage middle # node1 finds tagged Xids, node2 prepared transactions, and node3 its own plain Xids
expect_same "an Xid is the seqno now" "$(status 1 wsrep_last_committed)" "$(binlog_xids 1 | tail -n 1)"

for i in 2 3; do
    restart "$i" "$old"
    must tag_at_start "$i" yes
done
must tag 3 yes
must tag_at_start 1 yes
outage tagging # the same files, opened with commit.tag_xids=yes
expect_same "or tagged on request" $((10 ** 18 + $(status 1 wsrep_last_committed))) "$(binlog_xids 1 | tail -n 1)"

for i in 1 2 3; do must tag_at_start "$i" no; done
must tag 1 no
restart 2 "$old"
outage downgrade 2 3 # the old release opens what a crash has left with commit.tag_xids=yes
expect "a binary log was ahead of its database" log_says 1 "are applied without being logged again"
