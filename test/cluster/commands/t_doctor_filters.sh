# shellcheck shell=bash
# A filter of the binary log keeps rows from the other nodes, also without log_bin. doctor names it, and its fix makes the nodes equal.
# shellcheck source=test/cluster/doctor.sh
. "$(dirname "$0")/doctor.sh"
profile_without binlog "only one node is to have a binary log"
profile_without schema "the filters would keep its rows back"
test_begin
must with_plugin
must cluster_prepare 2
configure 1 skip-log-bin binlog_ignore_db=t
configure 2 log-bin log-slave-updates binlog-do-db=other
must cluster_launch
must keys_table 1 t.k
for i in 1 2; do must sql $i "SET wsrep_sync_wait = 15; INSERT INTO t.k VALUES ('only on $i')"; done
expect "the nodes differ" ctl_exits 1 1 verify

consult() { examine_files 1; }
must consult
expect "doctor finds a filter in the option file" finding binlog-filter warning node1 binlog_ignore_db
expect "and that of another node with a binary log" finding binlog-filter warning node2 binlog_do_db
must sql 1 "CREATE USER looker$IDENTIFIED; GRANT SELECT, PROCESS ON *.* TO looker"
must sql 2 "SET wsrep_sync_wait = 15; SELECT 1 FROM t.k LIMIT 0"
must examine 2 --user=looker
expect "an account that may not look is told so" finding binlog-filter note node2 "cannot be read"
expect "  with the privilege that it lacks" is_advised binlog-filter "cannot be read" "BINLOG MONITOR"
must sql 2 "GRANT BINLOG MONITOR ON *.* TO looker"
must examine 2 --user=looker
expect "  which finds the filter" finding binlog-filter warning node2 binlog_do_db
advised binlog-filter "" "Remove it from the option file, restart, and run \`lockstepctl verify\`"
for i in 1 2; do
    sed -i '/^binlog.\(do\|ignore\).db/d' "$(node_dir $i)/my.cnf"
    must restart_node $i
done
cured
expect "verify shows what the filters have left" ctl_exits 1 1 verify
must ctl_exits 0 1 repair t.k --from node1 --yes --max-pause=30s --save "$LS_WORK/saved.sql"
expect "the nodes then stay equal" stay_equal 1 2
