# A pool that hardly pauses leaves a former writer between two transactions, with and without a command.
# shellcheck shell=bash source=test/cluster/lib/keeps_writer.sh
. "$(dirname "$0")/lib/keeps_writer.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
test_begin
proxied_cluster

# pool_follows NODE COMMAND...: the command moves the writer to that node.
pool_follows() {
    local pool
    rm -f "$LS_WORK/ready"
    must sql 1 "DELETE FROM t.k"
    in_space 4 /usr/bin/python3 "$LS_ROOT/test/cluster/monitoring/busy_pool.py" "$LS_WORK/ready" >"$LS_WORK/pool" 9>&- &
    pool=$!
    must wait_until 20 test -e "$LS_WORK/ready"
    expect "the writer moves" "${@:2}"
    expect "the pool ends" wait $pool
    expect_same "each client lost only the first statement of a transaction, and reached the new writer" \
        "step 0 node$1 extra 0" "$(cut -d' ' -f2- "$LS_WORK/pool" | sort -u)"
}
direct_client() { in_space 3 mariadb --no-defaults --user=app --host="${LS_HOST[$1]}" --skip-ssl --skip-reconnect "${@:2}"; }

say "  switchover"
must wait_until 20 shows 1 lockstep_proxy_checked ON
SESSION_CLIENT=direct_client session_open direct 1
must session direct "DO 1"
pool_follows 2 ctl_exits 0 1 switchover node2 --json
expect "the command counts them" ctl_json 'j["closed"] == 14'
must session direct "INSERT INTO t.l VALUES ('direct')"
expect_same "a client that writes there on purpose stays" 1 "$(session direct "SELECT 1")"
session_close direct

say "  no command closes them"
pool_follows 3 make_writer 3
