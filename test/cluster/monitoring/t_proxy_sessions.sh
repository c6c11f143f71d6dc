# The printed HAProxy file closes no session when the proxy gets another node or is full. With --proxy-protocol, accounts are
# bound to the clients' hosts, and planned work still closes the pool between transactions.
# shellcheck shell=bash source=test/cluster/lib/keeps_writer.sh
. "$(dirname "$0")/lib/keeps_writer.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/lib/planned.sh
. "$(dirname "$0")/lib/planned.sh"
test_begin
need socat
proxied_cluster
PROXY=${LS_HOST[4]}
ADMIN=$LS_WORK/haproxy/admin.sock

# serve ARG...: restarts the proxy with the file that the command prints, but with a fortieth of its limits.
serve() {
    haproxy_stop
    ctl 1 haproxy "$@" | sed 's/server node/server db/' |
        awk -v admin="$ADMIN" '$1 == "maxconn" { $2 = int($2 / 40) } { print } $0 == "global" { print "stats socket", admin, "level admin" }' \
            >"$LS_WORK/haproxy/cfg" && haproxy_run "${LS_SPACE[4]}" && wait_until 20 haproxy_has_checked 4
}
id_of() { session "$1" "SELECT CONNECTION_ID()"; }
has() { [ "$(sql "$1" "SELECT COUNT(*) FROM information_schema.processlist WHERE id = $2")" = 1 ]; }
lacks() { ! has "$@"; }
set_everywhere() { for i in 1 2 3; do sql "$i" "SET GLOBAL $1" || return 1; done; }

say "  a full proxy, whose clients are on the fallback"
must set_everywhere "max_connections = 500"
must serve
must ctl_exits 0 1 switchover node1
(while [ ! -e "$LS_WORK/enough" ] && [ -d "$LS_WORK" ]; do health_code 1 "/writer?drain=404" >/dev/null && sleep 0.3; done) 9>&- &
other_proxy=$!
must space_deafen 1 4
must wait_until 40 uses 2
# An earlier connection of this test may still hold a place on the write port.
expect_same "each port takes its clients, and none is closed" "100 100 0" \
    "$(in_space 4 /usr/bin/python3 "$LS_ROOT/test/cluster/monitoring/full_proxy.py" | sed 's/^99 /100 /')"
must space_heal 1
must wait_until 20 routes_only_to 1
touch "$LS_WORK/enough"
wait $other_proxy

say "  the PROXY protocol"
expect "is refused while the nodes would not accept it" ctl_exits 4 1 haproxy --proxy-protocol
expect "with advice" ctl_said "SET GLOBAL proxy_protocol_networks"
must sql 1 "SET GLOBAL proxy_protocol_networks = '$PROXY'"
expect "also while another node lacks the setting" ctl_exits 4 1 haproxy --proxy-protocol
expect "which it names" ctl_said "node[23] does not accept"
expect "doctor warns of that" ctl_exits 1 1 doctor --json
expect "with the effect" ctl_json 'any(f["severity"] == "warning" and "PROXY protocol" in f["problem"] for f in j["findings"])'
expect "status is not healthy either" ctl_exits 1 1 status --json
expect "and names those nodes" ctl_json 'sorted(p["node"] for p in j["problems"] if "PROXY protocol" in p["text"]) == ["node2", "node3"]'
must set_everywhere "proxy_protocol_networks = '$PROXY'"
ctl 1 status --json >"$LS_WORK/ctl.out"
expect "until all have the setting" ctl_json 'not any("PROXY protocol" in p["text"] for p in j["problems"])'
expect "that advice works" ctl_exits 0 1 haproxy --proxy-protocol
expect "then a file without it gets a warning" eval "ctl_exits 0 1 haproxy && ctl_said 'add --proxy-protocol'"
must serve --proxy-protocol "db1=${LS_HOST[1]}" "db2=${LS_HOST[2]}"
must sql 1 "CREATE USER web@'${LS_HOST[3]}' IDENTIFIED BY 'secret'; GRANT ALL ON t.* TO web@'${LS_HOST[3]}'"
# web ADDRESS ARG...: a client on node3's machine.
web() { in_space 3 mariadb --no-defaults --user=web --password=secret --host="$1" --skip-ssl --skip-reconnect --batch --skip-column-names "${@:2}"; }
web_session() { SESSION_CLIENT=web session_open "$1" "${2:-$PROXY}" && session "$1" "DO 1"; }
must wait_until 20 routes_only_to 1
expect_same "an account that is bound to a host logs in" "web@${LS_HOST[3]}" "$(web "$PROXY" -e "SELECT CURRENT_USER()")"
expect "but not from another" eval "! in_space 2 mariadb --no-defaults --user=web --password=secret --host=$PROXY --skip-ssl -e 'DO 1' 2>/dev/null"

say "  another node, without a reload"
must web_session pool
must proxied_session reader 3307
pool=$(id_of pool) reader=$(id_of reader)
ctl 1 haproxy --runtime --proxy-protocol "db1=${LS_HOST[1]}" "db2=${LS_HOST[2]}" "db3=${LS_HOST[3]}" | socat stdio "$ADMIN" >"$LS_WORK/answers" &
adding=$!
expect_same "meanwhile new clients reach only the writer" node1 \
    "$(while pid_alive $adding; do web "$PROXY" -e "SELECT @@wsrep_node_name" 2>&1; done | sort -u)"
expect "the proxy takes the commands" wait $adding
states_of_db3() { [ "$(haproxy_servers 4 | awk -F, '$2 == "db3" { print $1, $3 }' | xargs)" = "$1" ]; }
expect "and checks the node" eval "wait_until 20 states_of_db3 'writer DOWN fallback UP readers UP' || ! cat '$LS_WORK/answers'"
expect "the open sessions stay" eval "has 1 $pool && has 2 $reader"
session_close reader

[ "${PATCHES:-}" != no ] || exit 0 # such a node sees no locks, and leaves its sessions to the proxy

say "  a job locks a table through the proxy"
must proxied_session job 3306
must session job "LOCK TABLES t.l READ"
session_send pool "INSERT INTO t.l VALUES (UUID()); SELECT @@wsrep_node_name"
expect "clients wait, although its host is not theirs" wait_until 20 shows 1 lockstep_commit_wait 'waited ([6-9]|[0-9]{2}) s'
expect "and the writer stays" routes_only_to 1
session_close job
must session_answer pool >/dev/null

say "  switchover"
must web_session busy
must web_session direct "${LS_HOST[1]}"
busy=$(id_of busy) direct=$(id_of direct)
must session busy "BEGIN; INSERT INTO t.k VALUES ('busy')"
ctl_exits 0 1 switchover node3 --json &
switchover=$!
expect "closes an idle connection" wait_until 15 lacks 1 "$pool"
expect "within the grace" health_is 1 "/writer?drain=404" 404
session_send busy COMMIT
expect "succeeds" wait $switchover
expect "when it has closed both" ctl_json 'j["closed"] == 2'
expect_same "the open transaction has committed" 1 "$(sql 1 "SELECT COUNT(*) FROM t.k WHERE k = 'busy'")"
expect "its connection is closed, by the node" eval "lacks 1 $busy && shows 1 lockstep_writer_connections '\"closed\":1'"
expect "a direct client from the same host stays" has 1 "$direct"
for name in pool busy direct; do session_close $name; done

say "  restart"
must wait_until 20 routes_only_to 3
supervise 3
must web_session pool
expect_same "the added node gets the clients' addresses too" "node3 web@${LS_HOST[3]}" "$(session pool "SELECT @@wsrep_node_name, CURRENT_USER()" | xargs)"
pool=$(id_of pool)
managing 3 restart --drain-timeout=10m >"$LS_WORK/restart" 2>&1 &
restart=$!
expect "closes the pool's connection" wait_until 15 lacks 3 "$pool"
expect "within the grace" health_is 3 "/writer?drain=404" 404
expect "and does not wait for the time-out" eval "wait $restart || ! cat '$LS_WORK/restart'"
follow_pids
session_close pool

say "  a node is taken out"
for b in writer fallback readers; do echo "set weight $b/db3 0; disable server $b/db3" | socat stdio "$ADMIN"; done >/dev/null
expect "the proxy no longer uses it" states_of_db3 'writer MAINT fallback MAINT readers MAINT'
