# shellcheck shell=bash
# A power cut of all nodes under Pacemaker's unmodified agent `galera`, with innodb_flush_log_at_trx_commit=0 and
# lockstep-mariadbd-safe as its binary. The node whose InnoDB is the most advanced lacks the last commits.
# AGENT_PROGRAM=safe_program shows that the agent alone would bootstrap it, unless MANAGED=yes. FLUSH=1 changes that setting.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/managers/reported.sh"
. "$(dirname "$0")/../../scripts/lib/pacemaker.sh"
LS_OWN_PORTS=yes
LS_NET=10.0.0
NODE_CNF="innodb-flush-log-at-timeout=2700"
[ -z "${FLUSH:-}" ] || NODE_CNF="innodb-flush-log-at-trx-commit=$FLUSH"
NODE_OPTIONS="cluster.managed=${MANAGED:-no};evs.suspect_timeout=PT30S;evs.inactive_timeout=PT60S" # a view would flush InnoDB
test_begin
trap 'pacemaker_end; test_end' EXIT
must wrapper_install
binary=$("${AGENT_PROGRAM:-wrapper_program}")
must spaces_make 3
must cluster_prepare 3
for i in 1 2 3; do must disk_make "$i" 700; done

boot() {
    must pacemaker_start 3
    must pacemaker_resource "$(galera_resource 3 10.0.0.1,10.0.0.2,10.0.0.3 "$binary")"
    must pacemaker_gets 240 promoted db1 db2 db3
    must cluster_wait_size 3 1 2 3
}
boot
must keys_table 1 t.k
uuid=$(status 1 wsrep_cluster_state_uuid)
for i in 1 2; do load_start "w$i" "$i" t.k; done
must load_grows w1
must sql 3 "SET SESSION wsrep_sync_wait=1; SELECT 1 FROM t.k LIMIT 0; FLUSH NO_WRITE_TO_BINLOG ENGINE LOGS"
must space_cut 3
for i in 1 2; do must load_grows "w$i"; done
must pacemaker_power_cut
for i in 1 2; do load_stop "w$i"; done
must space_mend 3

boot
for i in 1 2; do expect "nothing acknowledged by node$i is lost" nothing_lost "w$i" 3 t.k; done
expect "the same rows everywhere" tables_equal "1 2 3" t.k
expect_same "in the same cluster" "$uuid" "$(status 3 wsrep_cluster_state_uuid)"
expect_same "with the flush setting unchanged" "${FLUSH:-0}" "$(sql 1 "SELECT @@innodb_flush_log_at_trx_commit")"
