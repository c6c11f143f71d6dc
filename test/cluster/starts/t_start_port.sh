# shellcheck shell=bash
# puppet-galera bootstraps only when the replication port is closed on all nodes. Empty nodes that find no cluster close it
# after pc.wait_prim_timeout, 30 s, and still join when there is one.
# shellcheck source=test/cluster/lib/start.sh
. "$(dirname "$0")/lib/start.sh"
test_begin
must cluster_prepare 3
is_open() { (: <>"/dev/tcp/$(node_host "$1")/$(node_group_port "$1")") 2>/dev/null; }
for i in 2 3; do node_launch "$i"; done
for i in 2 3; do must wait_until 60 is_open "$i"; done
for i in 2 3; do expect "node$i closes its port" wait_until 60 eval "! is_open $i"; done
must node_start 1 --wsrep-new-cluster
for i in 2 3; do
    expect "node$i joins without a restart" node_wait "$i"
    expect "and listens again" is_open "$i"
done
expect "three members" cluster_wait_size 3 1 2 3
