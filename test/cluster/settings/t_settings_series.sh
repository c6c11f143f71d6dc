# shellcheck shell=bash
# Between MariaDB 10.11 and 11.8, doctor reports only the defaults that change results, and shared settings reach both.
# The newer server comes from the root of scripts/test-debian13.
# shellcheck source=test/cluster/settings/settings.sh
. "$(dirname "$0")/settings/settings.sh"
# shellcheck source=test/cluster/lib/newer_series.sh
. "$(dirname "$0")/lib/newer_series.sh"
profile_without slow_syncs "the newer server runs on its own C library"
test_begin
newer_prepare
must with_plugin
must cluster_start 2
must node_stop 2
must sed -i '/^plugin-load-add=lockstep_status/d' "$(node_dir 2)/my.cnf"
PATH=$LS_WORK/newer:$PATH must node_start 2
must "$LS_WORK/newer/mariadb-upgrade" --no-defaults --user=root --socket="$(node_dir 2)/sock" --upgrade-system-tables --silent

known="version character_set_server collation_server character_set_collations innodb_snapshot_isolation"
has_only_known() { examine 1 && ctl_json "{f['problem'].split()[0] for f in j['findings'] if f['check'] == 'differences'} <= set('$known'.split())"; }
expect "other defaults are no difference" has_only_known
expect "nor are the time zone tables" ctl_exits 0 1 verify
expect "settings from the older node" ctl_exits 0 1 set optimizer_switch=mrr=on transaction_isolation=READ-COMMITTED
expect "  reach the newer" eventually has 2 "optimizer_switch LIKE '%,mrr=on%' AND @@GLOBAL.tx_isolation = 'READ-COMMITTED'" 1
expect "  and are no difference" has_only_known
expect "one that only the newer has" ctl_exits 1 2 set optimizer_where_cost=0.05
expect "  is reported for the older" ctl_said "node1: optimizer_where_cost: failed: this server has no such variable"
