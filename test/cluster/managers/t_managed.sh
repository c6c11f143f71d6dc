# By default, the node with the highest --wsrep-recover position has every acknowledged commit at
# innodb_flush_log_at_trx_commit=0: after a power cut of all nodes, and if the one that flushed last has stopped before.
# MANAGED=no shows the loss.
. "$(dirname "$0")/lib.sh"
NODE_CNF=${FLUSH_CNF:-innodb-flush-log-at-timeout=2700}
NODE_OPTIONS="${MANAGED:+cluster.managed=$MANAGED;}evs.suspect_timeout=PT30S;evs.inactive_timeout=PT60S;" # a view would flush InnoDB
test_begin
must with_plugin
must cluster_start_on_disks 3 700
must keys_table 1 t.k

needs_no_sync() {
    local before
    before=$(status "$1" lockstep_managed_syncs)
    sql "$1" "INSERT INTO t.k VALUES (UUID())" && [ "$(status "$1" lockstep_managed_syncs)" -eq "$before" ]
}
for i in 1 2 3; do expect "the logs alone can answer a client of node$i" wait_until 30 needs_no_sync "$i"; done

highest() {
    local i
    for i in 1 2 3; do echo "$(node_recovered_position "$i" | cut -d : -f 2) $i"; done | sort -n | awk 'END {print $2}'
}

# The bootstrap node can lack a commit that was not acknowledged yet. A node that has it refuses, and names the way out.
joins() {
    local discard
    node_wait "$1" 90 && return
    log_adds "$1" "Not joining the cluster.*These commits would be lost" || return 1
    discard=$(grep -o 'log.discard=[^ ]*' "$(node_log "$1")" | tail -n 1)
    NODE_OPTIONS=$NODE_OPTIONS$discard node_configure "$1" && node_start "$1" && node_configure "$1"
}

# outage NAME [COMMAND...]: the command runs when node3 has the highest position on disk.
outage() {
    local i chosen
    for i in 1 2; do load_start "$1$i" "$i" t.k; done
    must load_grows "${1}1"
    must sql 3 "SET wsrep_sync_wait=1; SELECT 1 FROM t.k LIMIT 0; SET @flush = @@innodb_flush_log_at_trx_commit;
        SET GLOBAL innodb_flush_log_at_trx_commit=1; FLUSH LOCAL ENGINE LOGS; SET GLOBAL innodb_flush_log_at_trx_commit=@flush"
    "${@:2}"
    for i in 1 2; do must load_grows "$1$i"; done
    must power_cut 1 2 3
    for i in 1 2; do load_stop "$1$i"; done
    chosen=$(highest)
    log_mark 1 2 3
    sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' "$(node_dir "$chosen")/data/grastate.dat"
    must node_start "$chosen" --wsrep-new-cluster
    for i in 1 2; do expect "node$chosen has all that node$i has acknowledged" nothing_lost "$1$i" "$chosen" t.k; done
    for i in 1 2 3; do [ "$i" = "$chosen" ] || node_launch "$i"; done
    for i in 1 2 3; do must joins "$i"; done
    expect "all nodes have the same rows" tables_equal "1 2 3" t.k
}
outage together
outage stopped kill -STOP "$(node_pid 3)"
