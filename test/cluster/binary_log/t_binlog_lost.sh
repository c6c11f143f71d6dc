# With log.sync=none, a power cut can take commits from the write-set log and from InnoDB that the binary log has synced. The node
# says so, and logs the new transactions that get the same seqnos, also after another crash.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/binlog.sh"
needs_patches "binary log that is ahead of InnoDB"
test_begin
NODE_OPTIONS="cluster.guarantees=galera"
NODE_CNF="$BINLOG_CNF
sync-binlog=1
innodb-flush-log-at-timeout=2700"
must cluster_start_on_disks 1 700
must keys_table 1 t.k
# The file system and InnoDB write back when they like, so a cut may take too little.
cut_takes_ten() {
    log_mark 1
    for i in $(seq 100); do echo "INSERT INTO t.k VALUES ('$1$i');"; done | client 1 && power_cut 1 &&
        node_start 1 --wsrep-new-cluster && [ "$(sql 1 "SELECT COUNT(*) FROM t.k WHERE k LIKE '$1%'")" -le 90 ]
}
must eval "cut_takes_ten a || cut_takes_ten b || cut_takes_ten c || cut_takes_ten d || cut_takes_ten e"
expect "the node warns" log_adds 1 "The binary log has transactions that the cluster has lost"

new_rows() { binlog_rows 1 | grep '^new' | cut -d ' ' -f 1 | paste -sd ' '; }
log_mark 1
expect "it takes a commit despite gtid_strict_mode" sql 1 "INSERT INTO t.k VALUES ('new1')"
node_kill 1
must node_start 1 --wsrep-new-cluster
must sql 1 "INSERT INTO t.k VALUES ('new2')"
node_kill 1
must node_start 1 --wsrep-new-cluster
expect_same "the new transactions are in the table" "new1 new2" "$(sql 1 "SELECT k FROM t.k WHERE k LIKE 'new%'" | paste -sd ' ')"
expect_same "and in the binary log, once" "new1 new2" "$(new_rows)"
expect "it warns only once" eval "! log_adds 1 'that the cluster has lost'"
