# After RESET MASTER, whose files can get any number, a crash leaves each row in the binary log once.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/binlog.sh"
test_begin
NODE_CNF="$BINLOG_CNF
innodb-flush-log-at-trx-commit=1"
must cluster_start 2
must keys_table 1 t.k
insert="INSERT INTO t.k VALUES (UUID())"
file_number() { sql 2 "SHOW MASTER STATUS" | sed 's/^bin\.0*\([0-9]*\).*/\1/'; }

# resets WHAT NUMBER: node2 is killed as soon as it has answered, so that InnoDB rarely has written its redo log.
resets() {
    must sql 2 "$insert; DELETE FROM t.k"
    log_mark 2
    printf '%s;\nsystem kill -9 %s\n' "SET wsrep_on = OFF; RESET MASTER TO $2; SET wsrep_on = ON; $insert; $insert; $insert" \
        "$(node_pid 2)" | client 2
    node_kill 2
    must node_start 2
    must sql 2 "$insert"
    expect "$1: each row is logged once" binlog_is_whole 2
    expect "$1: no SST" came_back_by_ist 2
}
must sql 1 "SET GLOBAL wsrep_provider_options = 'pc.weight=2'"
resets "a higher number" 100
resets "the number before the one that the node began with" $(($(file_number) - 1))
resets "the same number" "$(file_number)"
