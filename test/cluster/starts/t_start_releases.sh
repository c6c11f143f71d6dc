# shellcheck shell=bash
# The files of each released build, after a clean stop and after a crash of all nodes, start under this build without an
# operator and without an SST.
# shellcheck source=test/cluster/start.sh
. "$(dirname "$0")/start.sh"
profile_without log_key "the oldest release has no such option"
# VERSION:COMMIT. 0.1.0 was released twice, with cluster formats 2 and 3.
releases=(0.1.0:4fc6e78 0.1.0:0a71a58 0.2.0:983d4120 0.3.0:9404e66b 0.4.0:8ca7683f 0.5.0:7bb769e1 0.6.0:271ca7f7)
test_begin
expect_same "these are all releases before the changelog's newest" \
    "$(sed -n 's/^## \([0-9.]*\)$/\1/p' "$LS_ROOT/CHANGELOG.md" | tail -n +2 | tac | xargs)" \
    "$(printf '%s\n' "${releases[@]%:*}" | uniq | xargs)"

# both_run FILE: each node has loaded that provider.
both_run() { [ "$(sql 1 "SELECT @@wsrep_provider") $(sql 2 "SELECT @@wsrep_provider")" = "$1 $1" ]; }
neither_runs() { local i && for i in 1 2; do [ "$(sql $i "SELECT @@wsrep_provider <> '$1'")" = 1 ] || return 1; done; }

for release in "${releases[@]}"; do
    commit=${release#*:}
    must "$LS_ROOT/scripts/build-release" "$commit"
    old=$LS_WORK/$commit.so
    must install -m 644 "$LS_ROOT/build/releases/$commit/liblockstep.so" "$old"
    for how in stop kill; do
        NODES=2
        for i in 1 2; do must node_wipe "$i"; done
        must node_start 1 "--wsrep-provider=$old" --wsrep-new-cluster
        must node_start 2 "--wsrep-provider=$old"
        must both_run "$old"
        must keys_table 1 t.k
        must write 2 row 20
        member=$(status 2 wsrep_gcomm_uuid)
        cluster=$(status 2 wsrep_cluster_state_uuid)
        [ $how = stop ] || kill -STOP "$(node_pid 1)" "$(node_pid 2)"
        for i in 2 1; do must "node_$how" "$i"; done
        log_mark 1 2
        for i in 1 2; do node_launch "$i"; done
        for i in 1 2; do must node_wait "$i"; done
        must neither_runs "$old"
        expect "$release, $how: no SST" came_back_by_ist 1 2
        expect_same "$release, $how: the same cluster" "$cluster" "$(status 2 wsrep_cluster_state_uuid)"
        expect_same "$release, $how: the same member" "$member" "$(status 2 wsrep_gcomm_uuid)"
        must write 1 later 1
        expect_same "$release, $how: all rows, and a new one" "21 21" "$(rows 1) $(rows 2)"
    done
done
