# shellcheck shell=bash
# cluster.transparent is on in a new cluster, unless its first server has no patches.
# shellcheck source=test/cluster/lib/transparent.sh
. "$(dirname "$0")/lib/transparent.sh"
test_begin
must with_plugin
must cluster_prepare 2
# anew OPTIONS: a new cluster whose first node has these provider options.
anew() {
    local i
    for i in 2 1; do node_kill $i && node_wipe $i || return 1; done
    LOCKSTEP_PROVIDER_OPTIONS=$1 node_start 1 --wsrep-new-cluster && node_start 2
}

must anew ""
expect "a new cluster has it on" transparent_is ON 1 2
expect_same "  so ids are consecutive" 1,2,3 \
    "$(sql 2 "CREATE DATABASE t; CREATE TABLE t.a (id SERIAL); INSERT INTO t.a VALUES (), (), (); SELECT GROUP_CONCAT(id) FROM t.a")"

must anew server.patches=no
expect "a server without patches makes it with the switch off" transparent_is OFF 1 2
expect_same "  and says so in one line" 1 "$(grep -c "cluster.transparent is off, and this server lacks the patches" "$(node_log 1)")"
for i in 2 1; do must node_stop $i; done
must rm "$(node_dir 1)"/data/lockstep-*.sst
must node_start 1 --wsrep-new-cluster
expect "  which stays so with patches, also without the log" transparent_is OFF 1
