# shellcheck shell=bash
# cluster.transparent is on in a new cluster, and in an upgraded one once its format is raised. It stays off where the operator has
# chosen that on any member, and where a server has no patches.
# shellcheck source=test/cluster/transparent.sh
. "$(dirname "$0")/transparent.sh"
test_begin
must with_plugin
must cluster_prepare 2
# anew OPTIONS1 OPTIONS2 [ARG2...]: a new cluster whose nodes have these provider options.
anew() {
    local i
    for i in 2 1; do node_kill $i && node_wipe $i || return 1; done
    LOCKSTEP_PROVIDER_OPTIONS=$1 node_start 1 --wsrep-new-cluster && LOCKSTEP_PROVIDER_OPTIONS=$2 node_start 2 "${@:3}"
}
# raises: and waits until node1 has applied every view that came of it.
raises() { eventually ctl_exits 0 1 upgrade-format --yes && sql 1 "CREATE DATABASE raised"; }

must anew "" ""
expect "a new cluster has it on" transparent_is ON 1 2
expect_same "  so ids are consecutive" 1,2,3 \
    "$(sql 2 "CREATE DATABASE t; CREATE TABLE t.a (id SERIAL); INSERT INTO t.a VALUES (), (), (); SELECT GROUP_CONCAT(id) FROM t.a")"

must anew server.patches=no ""
expect "a server without patches makes it with the switch off" transparent_is OFF 1 2
expect_same "  and says so in one line" 1 "$(grep -c "cluster.transparent is off, and this server lacks the patches" "$(node_log 1)")"
for i in 2 1; do must node_stop $i; done
must rm "$(node_dir 1)"/data/lockstep-*.sst
must node_start 1 --wsrep-new-cluster
expect "  which stays so with patches, also without the log" transparent_is OFF 1

must anew cluster.format=9 ""
expect "at format 9 it is off" transparent_is OFF 1 2
must raises
expect "the raise turns it on" wait_until 30 transparent_is ON 1 2

must anew cluster.format=9 ""
must ctl_exits 0 2 set cluster.transparent=no
must node_stop 2
must raises
expect "not after 'set' has chosen no on a node that is stopped now" transparent_is OFF 1

must anew cluster.format=9 ""
must sql 2 "SET GLOBAL wsrep_provider_options = 'cluster.transparent=no'"
must node_stop 2
must node_start 2
log_mark 1
must raises
expect "nor after SQL has chosen it on another node" transparent_is OFF 1 2
expect "  which the log names" log_adds 1 "cluster.transparent stays off, as was chosen on node2"

must anew cluster.format=9 cluster.transparent=no
must raises
expect "nor if another node's options have it" transparent_is OFF 1 2

must anew cluster.format=9 server.patches=no --log-bin=bin --log-slave-updates
log_mark 1
must raises
expect "nor beside a server without patches" transparent_is OFF 1 2
expect "  which the log names" log_adds 1 "cluster.transparent stays off: the server of node2 lacks"
