# shellcheck shell=bash
# Each hook's check of lockstepctl test-server fails by behaviour, with a provider that only claims to have installed that hook.
# HOOKS names some. The hooks for rollbacks also work on a server that does not export binlog_rollback.
# shellcheck source=test/cluster/server/test_server.sh
. "$(dirname "$0")/server/test_server.sh"
test_server_begin
is_known_build || test_skip "the self-check would notice such a hook first"

must "$LS_ROOT/scripts/check-hooks" --list >"$LS_WORK/hooks"
while read -r name function check; do
    [[ " ${HOOKS:-$name} " = *" $name "* ]] || continue
    [ "$name" != trigger-event ] || continue # no known build has its class; series_features tests it
    must "$LS_ROOT/test/cluster/programs/other_server.py" "$PROVIDER" "$LS_WORK/without.so" feign "$function"
    expect "$check fails without $name" tests 1 --provider="$LS_WORK/without.so" --json --only="$check" --wait=15s </dev/null
    expect "  $(grep -o '"detail": "[^"]*"' "$LS_WORK/ctl.out")" ctl_json "j['guarantees'][0]['behaviour'] == 'fails'"
done <"$LS_WORK/hooks"

if [ -z "${HOOKS:-}" ]; then
    must server_with hide "$(nm -D "$(command -v mariadbd)" | grep -o '_Z15binlog_rollback.*')"
    expect "rollback holds without binlog_rollback" tests 0 "$unpacked" --only=rollback
fi
expect "nothing is left" left_nothing
