# With wsrep_gtid_mode, write-sets that change only a sequence alternate with streaming transactions. Every binary log stays readable.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/binlog.sh"
NODE_OPTIONS="cluster.managed=no" # no commit may sync InnoDB
without_switch
test_begin
NODE_CNF="$BINLOG_CNF
wsrep-slave-threads=1"
must cluster_start 2
must keys_table 1 t.k
must sql 1 "CREATE SEQUENCE t.s CACHE 2 INCREMENT BY 0 ENGINE=InnoDB"

verifies() {
    local file
    for file in $(sql "$1" "SHOW BINARY LOGS" | cut -f 1); do
        mariadb-binlog --no-defaults --read-from-remote-server --verify-binlog-checksum --user=root \
            --socket="$(node_dir "$1")/sock" "$file" >"$LS_WORK/events" || return 1
    done
    grep -q 'Write_rows' "$LS_WORK/events"
}

# An applier does not log a sequence's write-set if its node has drawn higher values, as happens when two nodes draw at once.
for node in 1 2; do
    must sql $((3 - node)) "SET wsrep_on = 0, sql_log_bin = 0; DO SETVAL(t.s, ${node}000)"
    for round in $(seq 4); do
        echo "SET wsrep_trx_fragment_size = 0; SELECT NEXTVAL(t.s); SELECT NEXTVAL(t.s);
            SET wsrep_trx_fragment_unit = 'rows', wsrep_trx_fragment_size = 1;
            BEGIN; INSERT INTO t.k VALUES ('$node-$round-a'), ('$node-$round-b'); COMMIT;"
    done >"$LS_WORK/script"
    must client "$node" <"$LS_WORK/script" >/dev/null
    must tables_equal "1 2" t.k
done
for node in 1 2; do expect "node$node: each event has its checksum" verifies "$node"; done
binlogs_are_right "in the end" 1 2
