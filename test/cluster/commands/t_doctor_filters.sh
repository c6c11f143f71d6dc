# shellcheck shell=bash
# A replication filter in the option file would refuse the node's next start. doctor names it, and after its fix the node starts.
# shellcheck source=test/cluster/lib/doctor.sh
. "$(dirname "$0")/lib/doctor.sh"
test_begin
must with_plugin
must cluster_start 2
consult() { examine_files 1; }

for filter in binlog_ignore_db replicate_do_db; do
    configure 1 "$filter=t"
    must consult
    expect "doctor finds $filter in the option file" finding binlog-filter error node1 "$filter"
    follow binlog-filter "$filter" "Remove it from the option file" sed -i "/^$filter/d" "$(node_dir 1)/my.cnf"
done
expect "the node then starts" restart_node 1
