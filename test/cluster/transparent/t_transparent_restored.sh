# shellcheck shell=bash
# A restore keeps cluster.transparent as it was at the restored point, whatever the option file says, so a sequence repeats no value on several nodes.
# shellcheck source=test/cluster/lib/transparent.sh
. "$(dirname "$0")/lib/transparent.sh"
# shellcheck source=test/cluster/lib/backup.sh
. "$(dirname "$0")/lib/backup.sh"
test_begin
must with_plugin
must cluster_start 1
must transparent_set yes 1
must sql 1 "CREATE DATABASE t; CREATE SEQUENCE t.s; CREATE TABLE t.drawn (v BIGINT PRIMARY KEY)"
draw="INSERT INTO t.drawn VALUES (NEXTVAL(t.s))"
must sql 1 "$draw; $draw"
must backs_up 0 1
must restores_to 0 2 --to latest --dry-run --json
expect "a backup alone has the switch" ctl_json "j['transparent'] is True"
on=$(status 1 wsrep_last_committed)
must transparent_set no 1
must sql 1 "CREATE TABLE t.later (id INT PRIMARY KEY)"
must archive_all 1
must node_stop 1

NODE_OPTIONS="cluster.transparent=yes;" must restores_to 0 4 --to latest
must node_start 4 --wsrep-new-cluster
expect_same "it stays off after the archive has turned it off" OFF "$(status 4 lockstep_transparent)"
must node_stop 4

must restores_to 0 2 --before $((on + 1))
must node_start 2 --wsrep-new-cluster
expect_same "it stays on before that" ON "$(status 2 lockstep_transparent)"
CLUSTER=restored must node_prepare 3
must node_start 3 --wsrep-cluster-address="gcomm://$(node_host 2):$(node_group_port 2)"
expect "also on a node that joins" transparent_is ON 3
for i in 2 3 2 3; do expect "node$i draws a new value" sql $i "$draw"; done
expect_same "beside those of the backup" 6 "$(sql 2 "SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM t.drawn")"
