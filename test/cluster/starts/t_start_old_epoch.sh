# shellcheck shell=bash
# A primary component is forced, upgraded and raised to the newest format. Two nodes of an old release return: they are a quorum
# of the old members, and must hear of the new epoch although they cannot join.
# shellcheck source=test/cluster/start.sh
. "$(dirname "$0")/start.sh"
profile_without log_key "the old release has no such option"
test_begin
must "$LS_ROOT/scripts/build-release" 4fc6e78
must install -m 644 "$LS_ROOT/build/releases/4fc6e78/liblockstep.so" "$LS_WORK/old.so"
old=--wsrep-provider=$LS_WORK/old.so
must cluster_prepare 3
must node_start 1 "$old" --wsrep-new-cluster
for i in 2 3; do must node_start "$i" "$old"; done
must keys_table 1 t.k
must tables_equal "1 2 3" t.k
kill -STOP "$(node_pid 2)" "$(node_pid 3)"
for i in 2 3; do node_kill "$i"; done
must wait_until 30 not_primary 1
must sql 1 "SET GLOBAL wsrep_provider_options='pc.bootstrap=1'"
must node_wait 1
must node_stop 1
must node_start 1
must sql 1 "SET GLOBAL wsrep_provider_options='cluster.raise_format=3'"

for i in 2 3; do node_launch "$i" "$old"; done
for i in 2 3; do
    must wait_until 90 node_is_up_or_dead "$i"
    expect "node$i forms no second primary component" node_is_dead "$i"
    expect "and is told to upgrade" log_says "$i" "the cluster format is newer than this node supports"
    node_kill "$i"
done
must write 1 forced 1
for i in 2 3; do must node_start "$i"; done
expect "upgraded, they join" tables_equal "1 2 3" t.k
