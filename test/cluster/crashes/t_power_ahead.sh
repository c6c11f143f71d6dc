# A power cut leaves a database ahead of its write-set log, and another node is bootstrapped. If that node has those
# commits, the database rejoins by IST. If it has given their seqnos to other commits, the database does not rejoin.
. "$(dirname "$0")/lib.sh"
test_begin
must gcc -shared -fPIC -o "$LS_WORK/lag_sync.so" lag_sync.c
NODE_CNF="innodb-flush-log-at-trx-commit=1"
must with_plugin
NODE_PRELOAD=$LS_WORK/lag_sync.so
must cluster_start_on_disks 3 700
must keys_table 1 t.k
lag=$(node_dir 1)/data/lag_sync

all_vote() { [ "$(status 3 lockstep_members | grep -o 'weight 1\(;\|$\)' | wc -l)" = 3 ]; }

# cut_ahead NAME [COMMAND...]: the command runs between the last sync of node1's log and its last commit.
cut_ahead() {
    local name=$1
    shift
    must wait_until 30 all_vote
    must sql 1 "INSERT INTO t.k VALUES ('before $name')"
    "$@"
    echo hold >"$lag"
    must sql 1 "INSERT INTO t.k VALUES ('$name'); FLUSH LOCAL ENGINE LOGS" # with log_bin, a commit syncs only its prepare
    must power_cut 1 2 3
    rm -f "$lag"
    log_mark 1
}

bootstrap_and_write() {
    local i
    sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' "$(node_dir 3)/data/grastate.dat"
    must node_start 3 --wsrep-new-cluster
    for i in 1 2 3 4 5 6 7 8; do must sql 3 "INSERT INTO t.k VALUES ('$1 $i')"; done
}

cut_ahead kept
bootstrap_and_write first
must node_start 1
expect "node1 was ahead of its log" log_adds 1 "was on disk only up to"
expect "the cluster has its commit, so it needs no SST" came_back_by_ist 1
must node_start 2
expect "all nodes have the same rows" tables_equal "1 2 3" t.k

copy_node3() {
    kill -STOP "$(node_pid 3)"
    must cp -a --sparse=always "$(node_dir 3)/data/." "$LS_WORK/earlier"
    kill -CONT "$(node_pid 3)"
    must wait_until 30 sql 3 "SET wsrep_sync_wait=1; SELECT 1 FROM t.k LIMIT 0"
    must wait_until 30 all_vote
}
cut_ahead dropped copy_node3
must rsync -a --delete --inplace --ignore-times "$LS_WORK/earlier/" "$(node_dir 3)/data/"
bootstrap_and_write second
node_launch 1
expect "node1 does not join a cluster that lacks its commit" ends_within 60 1
expect "it was ahead of its log again" log_adds 1 "was on disk only up to"
expect "and says what would be lost" log_adds 1 "These commits would be lost"
