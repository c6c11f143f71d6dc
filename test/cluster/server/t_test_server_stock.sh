# shellcheck shell=bash
# lockstepctl test-server has a check for each guarantee of the adapter, and all hold with the installed server. Without the SST
# scripts some stay untested, which is no success.
# shellcheck source=test/cluster/server/test_server.sh
. "$(dirname "$0")/server/test_server.sh"
test_server_begin

expect "all guarantees hold" tests 0 --json
known=$(sed -n '/ \*ls_patch_set_guarantees(/,/^}/s/.*"\(.*\)".*/\1/p' "$LS_ROOT/plugin/records/patching.h" | tr , ' ' | xargs)
expect "  and they are those of the adapter" ctl_json "{g['name'] for g in j['guarantees']} == {'unpatched', 'redo', *'$known'.split()}"
expect "  and the status plugin loads" ctl_json "j['status_plugin_loads']"
expect "nothing is left" left_nothing

must cp "$(command -v mariadbd)" "$unpacked/usr/sbin"
must rm "$unpacked"/usr/bin/wsrep_sst_*
must chmod 700 "$unpacked"
expect "a server without SST scripts, in a private folder" tests 3 "$unpacked/usr/sbin/mariadbd" --only=backup --only=keys
expect "  is tested as far as possible" ctl_said "1 hold, 0 fail, 1 untested"
expect "  and the report says what is needed" ctl_said "it needs wsrep_sst_mariabackup"
