# shellcheck shell=bash
# An rsync SST ends, and the donor takes writes again, although InnoDB flushes its redo log only every ten minutes. The
# donor rotates its binary log, which waits for that flush.
SST=rsync
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
NODE_CNF="innodb-flush-log-at-timeout=600
log-bin=bin
log-slave-updates"
test_begin
must cluster_prepare 2
must node_start 1 --wsrep-new-cluster
must keys_table 1 t.k
load_start a 1 t.k
must load_grows a
node_launch 2
expect "the joiner becomes Synced" wait_until 90 node_is_synced 2
expect "the donor takes writes" load_grows a
load_stop a
expect "nothing is lost" nothing_lost a 2 t.k
expect_same "the setting is as before" 600 "$(sql 1 "SELECT @@innodb_flush_log_at_timeout")"
