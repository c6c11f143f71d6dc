# shellcheck shell=bash
# Consul with scripts/examples/consul-galera.hcl as it is: an agent beside each node, and the Consul server on a fourth
# machine, whose DNS names healthy nodes only. No namespace has a route to the outside.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
need dig
consul=$("$LS_ROOT/scripts/install-consul") || exit 77 # skipped; the script has said why
LS_OWN_PORTS=yes
test_begin
must with_plugin
must spaces_make 4
must cluster_start 3
must keys_table 1 t.k
for i in 1 2 3; do must health_start $i; done
must install -m 755 "$consul" "$LS_WORK/consul"

# agent_start I ARG...
agent_start() {
    local i=$1 dir=$LS_WORK/consul$1
    shift
    mkdir -p "$dir/conf" && echo 'disable_update_check = true' >"$dir/conf/agent.hcl" || return 1
    [ "$i" = 4 ] || cp "$LS_ROOT/scripts/examples/consul-galera.hcl" "$dir/conf/" || return 1
    server_owns "$dir"
    (cd "$dir" && LS_IN_SPACE=${LS_SPACE[$i]} as_server setsid "$LS_WORK/consul" agent -node "host$i" \
        -bind "${LS_HOST[$i]}" -data-dir "$dir/data" -config-dir "$dir/conf" "$@" 9>&- >"$dir/log" 2>&1) &
    LS_PID[consul$i]=$!
    disown $!
}
must agent_start 4 -server -bootstrap-expect 1
for i in 1 2 3; do must agent_start $i -retry-join "${LS_HOST[4]}" -retry-interval 1s; done

resolve() { in_space 4 dig +short +time=2 +tries=1 -p 8600 @127.0.0.1 "$1.service.consul" "${2:-A}" | sort | xargs; }
addresses() { for i in "$@"; do echo "${LS_HOST[$i]}"; done | xargs; }
names() { [ "$(resolve "$1")" = "$(addresses "${@:2}")" ]; }
# resolves_to NODE...
resolves_to() {
    wait_until 60 names galera "$@" && return 0
    say "    galera.service.consul is '$(resolve galera)'"
    tail -n 5 "$LS_WORK"/consul?/log
    return 1
}
writer_resolves() {
    local writer
    writer=$(health_writer)
    [ -n "$writer" ] && names galera-writer "$writer"
}
write_by_name() {
    in_space 4 mariadb --no-defaults --user=app --host="$(resolve galera-writer)" --connect-timeout=5 \
        -e "INSERT INTO t.k VALUES ('$1')"
}

expect "all nodes are named" resolves_to 1 2 3
expect_same "with their port" 3306 "$(resolve galera SRV | cut -d ' ' -f 3)"
expect "galera-writer names the writer" wait_until 60 writer_resolves
expect "which takes a write" write_by_name first

must touch "$LS_WORK/disabled1"
expect "a drained node is not named" resolves_to 2 3
expect "the writer is another node" wait_until 60 writer_resolves
must rm "$LS_WORK/disabled1"
must sql 2 "SET GLOBAL wsrep_desync=ON"
expect "nor is a desynced node, and the first is back" resolves_to 1 3
must sql 2 "SET GLOBAL wsrep_desync=OFF"
expect "all are named again" resolves_to 1 2 3

# Its Consul agent stays reachable, so only the health check can take the node out.
must sql 3 "SET GLOBAL wsrep_provider_options='gmcast.isolate=1'"
expect "a node without quorum is not named" resolves_to 1 2
must sql 3 "SET GLOBAL wsrep_provider_options='gmcast.isolate=0'"
expect "it is back" resolves_to 1 2 3

kill -STOP "$(node_pid 2)"
expect "a server that hangs is not named" resolves_to 1 3
kill -CONT "$(node_pid 2)"
expect "it is back" resolves_to 1 2 3

node_kill 1
expect "a server that crashed is not named" resolves_to 2 3
expect "galera-writer names a survivor" wait_until 60 writer_resolves
expect "which takes a write" write_by_name second
