# shellcheck shell=bash
# A future release is unknown, and doctor asks for test-server until all guarantees have held with it on this machine.
# shellcheck source=test/cluster/server/test_server.sh
. "$(dirname "$0")/server/test_server.sh"
profile_without compression "its plugin loads only into its own release"
test_server_begin
IFS=.- read -r major minor patch _ < <(mariadbd --version | sed 's/.* Ver //')
series=$((major * 10000 + minor * 100))
must server_with release $((series + patch)) $((series + 99))
must with_plugin
must cluster_prepare 1
PATH=$unpacked/usr/sbin:$PATH must node_start 1 --wsrep-new-cluster
must test "$(status 1 lockstep_server_tested)" = OFF
expect "the log calls it unknown" log_says 1 "is unknown to Lockstep"
expect_same "the status names the build" "$(readelf -n "$unpacked/usr/sbin/mariadbd" | sed -n 's/.*Build ID: //p')" \
    "$(status 1 lockstep_server_build)"

findings() { "$(ctl_program)" doctor --no-defaults --user=root --socket="$(node_dir 1)/sock" --json; }
expect "doctor asks for test-server" grep -q "Run .lockstepctl test-server" <<<"$(findings)"
must tests 0 "$unpacked" --only=keys
expect "also after one check" grep -q "is unknown: .* in full" <<<"$(findings)"
must "$LS_ROOT/test/cluster/programs/other_server.py" "$PROVIDER" "$LS_WORK/without.so" feign ls_hook_sync_callback
must tests 1 "$unpacked" --only=replace --provider="$LS_WORK/without.so"
expect "it names a guarantee that has failed" grep -q "have failed with this build.*replace" <<<"$(findings)"
expect "its advice is followed" tests 0 "$unpacked"
findings >"$LS_WORK/ctl.out"
expect "and it asks no more" ctl_json "'test-server' not in str(j['findings'])"
