# shellcheck shell=bash
# A server of an unknown series runs without patches, which is a note. test-server admits just the sets of patches that
# hold wholly, and takes back one that fails.
# shellcheck source=test/cluster/server/test_server.sh
. "$(dirname "$0")/server/test_server.sh"
profile_without compression "its plugin loads only into its own release"
test_server_begin
IFS=.- read -r major minor patch _ < <(mariadbd --version | sed 's/.* Ver //')
must server_with release $((major * 10000 + minor * 100 + patch)) $((major * 10000 + (minor + 1) * 100 + patch))
NODE_CNF=$(LOCKSTEP_SERVER_PATCHES=no unpatched_settings) # as init writes them for such a server
must cluster_prepare 1
restart() { node_stop 1 && PATH=$unpacked/usr/sbin:$PATH node_start 1 --wsrep-new-cluster; }
# The status plugin loads only into its own series, so lockstepctl reads the status socket.
shows() { ctl_exits 0 1 status --json && ctl_json "j['nodes'][0]['server_mode'] == '$1' and [p['level'] for p in j['problems']
    if p['code'].startswith('server-')] == ['note'] * ('$1' != 'patched')"; }
names_own_account() { sql 1 "GRANT SELECT ON d.* TO CURRENT_USER"; }
advises_test() { ctl 1 doctor --json | grep -q "is unknown: Lockstep was never tested"; }

must restart
expect "an unknown series is unpatched and healthy" eventually shows unpatched
expect "  and status names the way to patches" ctl_said "test-server"
expect "  and it refuses what needs them" eval '! names_own_account 2>/dev/null'
expect "  as does doctor" advises_test
expect "  and the log has no warning" eval '! log_says 1 "Warning.*(lacks internals|never tested)"'

expect "test-server admits nothing while a guarantee of safety is untested" tests 0 "$unpacked" --json --only=unpatched --only=rollback
expect "  although the others hold" ctl_json "j['admitted'] == [] and [g['result'] for g in j['guarantees']] == ['holds', 'holds']"
must "$LS_ROOT/test/cluster/programs/other_server.py" "$PROVIDER" "$LS_WORK/without.so" feign ls_hook_flush_setting
expect "it succeeds although a guarantee fails" tests 0 "$unpacked" --json --provider="$LS_WORK/without.so"
expect "  and admits all sets but that one" ctl_json \
    "{g['name'] for g in j['guarantees'] if g['result'] != 'holds'} == {'single-sync', 'build-ahead', 'row-search'} and
    {'rollback', 'transparent'} < set(j['admitted']) and 'row-search' not in j['admitted']"
expect "doctor asks no more" eval '! advises_test'
must restart
expect "the node has those patches" eventually shows partial
expect "  and they work" names_own_account

must "$LS_ROOT/test/cluster/programs/other_server.py" "$PROVIDER" "$LS_WORK/without.so" feign ls_hook_innodb_rollback
must tests 1 "$unpacked" --only=rollback --wait=10s --provider="$LS_WORK/without.so"
must restart
expect "a failed check takes them away" eventually shows unpatched

NODE_OPTIONS="server.patches=yes;" must node_configure 1
must restart
expect "server.patches=yes patches any series" log_says 1 "never tested with server series"
expect "nothing is left" left_nothing
