# HAProxy in front of the cluster: checking with the MySQL handshake as many installations do, by the health
# endpoints if HAPROXY_HTTP is set, or with a file of scripts/examples.
# Its process is kept as LS_PID[haproxy] and ends with the rest. HAPROXY_NAME gives a further one its own name and folder.

# haproxy_unconfine FILE: takes out what needs a start as root, and would use this machine's own files.
haproxy_unconfine() { sed -i "/# as in Debian's own file/,/local0 notice/d" "$1"; }

# haproxy_run [NAMESPACE]: with $LS_WORK/haproxy/cfg, on this machine or in a network namespace of its own.
haproxy_run() {
    local folder=$LS_WORK/${HAPROXY_NAME:-haproxy}
    haproxy_unconfine "$folder/cfg"
    server_owns "$folder"
    # from a place that its user may go back to: the checkout may be closed to others
    (cd "$folder" && LS_IN_SPACE=${1:-} as_server setsid haproxy -db -f "$folder/cfg" 9>&- >"$folder/log" 2>&1) &
    LS_PID[${HAPROXY_NAME:-haproxy}]=$!
    disown $!
}

haproxy_stop() {
    server_end_session "${LS_PID[haproxy]}"
    unset "LS_PID[haproxy]"
}

# haproxy_example NAME SPACE: scripts/examples/haproxy-NAME.cfg as it is, on its usual ports.
haproxy_example() {
    local folder=$LS_WORK/${HAPROXY_NAME:-haproxy}
    need haproxy
    mkdir -p "$folder" && cp "$LS_ROOT/scripts/examples/haproxy-$1.cfg" "$folder/cfg" &&
        haproxy -c -q -f "$folder/cfg" || return 1
    # Low ports need root or this: the namespace is ours.
    nsenter "--net=/run/netns/${LS_SPACE[$2]}" sysctl -q net.ipv4.ip_unprivileged_port_start=0 2>/dev/null
    haproxy_run "${LS_SPACE[$2]}"
    wait_until 20 haproxy_has_checked "$2"
}

# haproxy_servers SPACE: of an example, a line for each server with its backend, name, state and last check.
haproxy_servers() {
    in_space "$1" curl --silent --max-time 5 "http://127.0.0.1:8404/;csv" | awk -F, '$33 == 2 { print $1 "," $2 "," $18 "," $37 }'
}

# Before a node's first check HAProxy sends it clients, and cuts them off if that check fails.
haproxy_has_checked() {
    local servers
    servers=$(haproxy_servers "$1") && [ -n "$servers" ] && [[ $servers != *INI* ]]
}

haproxy_port() { echo $((LS_PORT_BASE + 50)); }

haproxy_configure() {
    local i check="mysql-check user haproxy_check"
    [ -z "${HAPROXY_HTTP:-}" ] || check="httpchk GET /"
    cat <<CFG
global
    stats socket $LS_WORK/haproxy/stats mode 600
defaults
    mode tcp
    timeout connect 2s
    timeout client 60s
    timeout server 60s
    option redispatch
    retries 3
listen mariadb
    bind 127.0.0.1:$(haproxy_port)
    balance leastconn
    option $check
    default-server inter 300ms rise 1 fall 2 on-marked-down shutdown-sessions
CFG
    for i in $(seq "$NODES"); do
        printf '    server node%s 127.0.0.1:%s check%s\n' "$i" "$(node_port "$i")" "${HAPROXY_HTTP:+ port $(node_health_port "$i")}"
    done
}

haproxy_start() {
    need haproxy
    mkdir -p "$LS_WORK/haproxy"
    haproxy_configure >"$LS_WORK/haproxy/cfg"
    haproxy_run
    wait_until 10 haproxy_sql "SELECT 1" >/dev/null 2>&1 && return 0
    warn "HAProxy does not let anybody through; what it said:"
    tail -n 10 "$LS_WORK/haproxy/log" >&2
    return 1
}

# haproxy_sql STATEMENT: one connection through HAProxy, as an application would make it.
haproxy_sql() {
    mariadb --no-defaults --user=app --host=127.0.0.1 --protocol=tcp --port="$(haproxy_port)" \
        --skip-ssl-verify-server-cert --connect-timeout=5 --batch --skip-column-names -e "$*"
}
