# With log_bin only the prepare comes early. If a power cut takes the transaction from the cluster, no reader and no binary
# log has had it, and its node needs no SST.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/early.sh"
NODE_CNF=$'innodb-flush-log-at-trx-commit=1\nlog-bin=binlog\nlog-slave-updates\nsync-binlog=0'
test_begin
must early_prepare
must cluster_start_on_disks 3 700
must keys_table 1 t.k

is_prepared() { sql 1 "SHOW ENGINE INNODB STATUS" | grep -c 'ACTIVE (PREPARED)' >/dev/null; }
logged() { sql 1 "SHOW BINLOG EVENTS IN '$(sql 1 "SHOW MASTER STATUS" | cut -f 1)'" | grep -c "'$key'"; }
is_late() { ! commits_early; }

must wait_until 60 try_early is_prepared 2 3
expect_same "the binary log waits for the cluster" 0 "$(logged)"
let_go
expect "the client then gets its OK" wait "$writer"
expect_same "and the binary log its transaction" 1 "$(logged)"

must sql 1 "SET GLOBAL sync_binlog=1"
expect "sync_binlog=1 keeps the usual order" is_late
must sql 1 "SET GLOBAL sync_binlog=0"

must wait_until 60 try_early is_prepared 1 2 3
log_mark 1
must power_cut 1 2 3
expect "all nodes lose power, and the client gets no OK" got_no_ok
let_go
for i in 1 2 3; do node_launch "$i"; done
for i in 1 2 3; do must node_wait "$i" 90; done
expect "the origin needs no SST" came_back_by_ist 1
expect "all nodes have the same rows" tables_equal "1 2 3" t.k
