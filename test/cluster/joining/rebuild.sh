# shellcheck shell=bash
# For tests of a second fault while one node of three is rebuilt. Sourced after test_begin; starts the cluster.
# shellcheck source=test/cluster/lib/sst.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib/sst.sh"
must with_plugin
must tls_nodes 3
must node_start 1 --wsrep-new-cluster
must fill_table 1 32
must keys_table 1 t.k
must node_start 2
must node_start 3

# rebuild KEY: node3 is in the middle of an SST from node2, and that row was committed meanwhile.
rebuild() {
    node_stop 3 && log_forget 3 && node_wipe 3 && join_slowly 3 2 || return 1
    sql 1 "INSERT INTO t.k VALUES ('$1')"
}
is_primary_of_two() { cluster_has_size 1 2 && [ "$(status 1 wsrep_cluster_status)" = Primary ]; }
takes_write() { sql 1 "REPLACE INTO t.k VALUES ('$1')" 2>/dev/null; }
has_row() { [ "$(sql "$1" "SET SESSION wsrep_sync_wait=15; SELECT k FROM t.k WHERE k = '$2'")" = "$2" ]; }
