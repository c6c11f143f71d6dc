# shellcheck shell=bash
# A backup does not carry cluster.transparent. After the command that restore prints, a sequence repeats no value on several nodes.
# shellcheck source=test/cluster/transparent.sh
. "$(dirname "$0")/transparent.sh"
# shellcheck source=test/cluster/backup.sh
. "$(dirname "$0")/backup.sh"
test_begin
must with_plugin
must cluster_start 1
must transparent_set yes 1
must sql 1 "CREATE DATABASE t; CREATE SEQUENCE t.s; CREATE TABLE t.drawn (v BIGINT PRIMARY KEY)"
draw="INSERT INTO t.drawn VALUES (NEXTVAL(t.s))"
must sql 1 "$draw; $draw"
must backs_up 0 1
must node_stop 1

must restores_to 0 2 --to latest
read -ra advice < <(sed -n "s/.*or run 'lockstepctl \([^']*\)' before clients connect.*/\1/p" "$LS_WORK/ctl.out" "$LS_WORK/ctl.err")
must node_start 2 --wsrep-new-cluster
expect_same "the restored cluster has the switch off" OFF "$(status 2 lockstep_transparent)"
expect "the printed command works: ${advice[*]}" ctl_exits 0 2 "${advice[@]}"
expect "  a moment later it is on" eventually transparent_is ON 2
CLUSTER=restored must node_prepare 3
must node_start 3 --wsrep-cluster-address="gcomm://$(node_host 2):$(node_group_port 2)"
expect "also on a node that joins" transparent_is ON 3
for i in 2 3 2 3; do expect "node$i draws a new value" sql $i "$draw"; done
expect_same "beside those of the backup" 6 "$(sql 2 "SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM t.drawn")"
