# shellcheck shell=bash
# The checks of lockstepctl test-server fail by behaviour on a server that lacks their set of patches. Without the safety patches, all
# of them fail. GUARANTEES names some.
# shellcheck source=test/cluster/server/test_server.sh
. "$(dirname "$0")/server/test_server.sh"
test_server_begin

while read -r name symbol why; do
    [[ " ${GUARANTEES:-$name} " = *" $name "* ]] || continue
    must server_with hide "$symbol"
    expect "$name fails without $symbol" tests 1 "$unpacked" --json --only="$name" --wait=10s
    expect "  because $why" ctl_json "(g := j['guarantees'][0])['behaviour'] == 'fails' and '$symbol' in g['missing'] and
        __import__('re').search('$why', g['detail'])"
done <<ROWS
build-ahead    _Z21wsrep_create_applierslb     was not built ahead
row-search     _Z21wsrep_create_applierslb     scans the table for each row
single-sync    binlog_filter                   InnoDB syncs each commit
transparent    _ZN7handler11get_dup_keyEi      is refused
ROWS
must server_with hide wsrep_emulate_bin_log
expect "a server that lacks a symbol for safety fails" tests 1 "$unpacked" --json --only=unpatched --only=keys --only=single-sync
expect "  each check of patches, and works without them" ctl_json "[(g['result'], g['missing']) for g in j['guarantees']] ==
    [('holds', None)] + [('fails', 'wsrep_emulate_bin_log')] * 2"
expect "nothing is left" left_nothing
