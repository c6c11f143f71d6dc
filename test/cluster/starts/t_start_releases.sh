# shellcheck shell=bash
# The files of each released build, after a clean stop and after a crash of all nodes, start under this build without an
# operator and without an SST.
# shellcheck source=test/cluster/start.sh
. "$(dirname "$0")/start.sh"
profile_without log_key "the old release has no such option"
test_begin
for release in 4fc6e78 0a71a58; do
    must "$LS_ROOT/scripts/build-release" $release
    must install -m 644 "$LS_ROOT/build/releases/$release/liblockstep.so" "$LS_WORK/$release.so"
    old=--wsrep-provider=$LS_WORK/$release.so
    for how in stop kill; do
        NODES=2
        for i in 1 2; do must node_wipe "$i"; done
        must node_start 1 "$old" --wsrep-new-cluster
        must node_start 2 "$old"
        must keys_table 1 t.k
        must write 2 row 20
        member=$(status 2 wsrep_gcomm_uuid)
        [ $how = stop ] || kill -STOP "$(node_pid 1)" "$(node_pid 2)"
        for i in 2 1; do must "node_$how" "$i"; done
        log_mark 1 2
        for i in 1 2; do node_launch "$i"; done
        for i in 1 2; do must node_wait "$i"; done
        expect "$release, $how: no SST" came_back_by_ist 1 2
        expect_same "$release, $how: the same member" "$member" "$(status 2 wsrep_gcomm_uuid)"
        expect_same "$release, $how: all rows" "20 20" "$(rows 1) $(rows 2)"
    done
done
