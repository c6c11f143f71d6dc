# One node's page, its metrics and Prometheus' alerts say what status says about all nodes, and the page's links work.
# Each node has its own address. Node1 and node3 serve the page from inside the server, node2 from the daemon.
# With PAGE_SCREENSHOTS=DIRECTORY each state is also saved as a picture.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=scripts/lib/browser.sh
. "$LS_ROOT/scripts/lib/browser.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
LS_OWN_PORTS=yes
test_begin
need prometheus promtool socat
must with_plugin
must spaces_make 4
must cluster_prepare 3
for i in 1 3; do
    must sed -i "/^plugin-load-add/a lockstep-health-port=9200\nlockstep-health-disabled-file=$LS_WORK/disabled$i" "$(node_dir $i)/my.cnf"
done
must cluster_launch
must health_start 2
must keys_table 1 t.secret
must eventually ctl_exits 0 1 switchover node1

# beside NAME COMMAND...: in the browser's namespace, until the test ends.
beside() {
    into_space 4 setsid "${@:2}" 9>&- >"$LS_WORK/$1.log" 2>&1 &
    LS_PID[$1]=$!
    disown $!
}
sed -E 's/^( +for:) [15]m$/\1 2s/' "$LS_ROOT/scripts/examples/prometheus-alerts.yml" >"$LS_WORK/alerts.yml"
cat >"$LS_WORK/prometheus.yml" <<YAML
global: {scrape_interval: 1s, evaluation_interval: 1s}
rule_files: [$LS_WORK/alerts.yml]
scrape_configs:
  - job_name: lockstep
    authorization: {credentials_file: $LS_WORK/health.token}
    static_configs: [{targets: ["${LS_HOST[1]}:9200", "${LS_HOST[2]}:9200", "${LS_HOST[3]}:9200"]}]
YAML
beside prometheus prometheus --config.file="$LS_WORK/prometheus.yml" --storage.tsdb.path="$LS_WORK/series" --web.listen-address=127.0.0.1:9090
must browser_start 4
must browser_screen 1280 900 light

soon() { wait_until 30 "$@" >/dev/null 2>&1 || "$@"; }
matches() { [[ $1 =~ $2 ]] || { say "    found: $1" && return 1; }; }
has() { matches "$(browser_text "$1")" "$2"; }
shows() { soon has "$@"; }
level_is() { browser_true 'document.querySelector("#summary").className === arguments[0]' "$1"; }
all_well() { shows '#headline' '^(All 3 nodes are synced|The cluster is healthy)$'; }
picture() { [ -z "${PAGE_SCREENSHOTS:-}" ] || browser_screenshot "$PAGE_SCREENSHOTS/$1.png"; }
open_page() { browser_open "$(health_url "$1" "/ui#token=$HEALTH_TOKEN")"; }
follow() { browser_eval '[...document.querySelectorAll("#members a")].find((a) => a.textContent === arguments[0]).click()' "$1" >/dev/null; }
is_page_of() { shows '#source' "seen from $1\$" && shows '#token' '^$' && has '#updated' '^Updated'; }
alerts_say() {
    matches "$(in_space 4 curl --silent http://127.0.0.1:9090/api/v1/alerts |
        jq -r '.data.alerts[] | select(.state == "firing" and .labels.code) | "\(.labels.severity) \(.annotations.summary) | \(.annotations.description)"')" "$1"
}
faults() { jq -r '.problems[] | select(.level != "note") | "\(.level) \(.code) \(.node)"' | sort -u; }
agrees_with_status() {
    local wanted
    wanted=$(ctl 1 status --json | faults)
    [ -n "$wanted" ] && diff <(echo "$wanted") <(health_get "$1" /health | faults)
}
anonymous() { in_space 4 curl --silent "$(health_url "$1" "$2")"; }

must open_page 1
must all_well

say "  another node is stalled"
must session_open lock 2
holder=$(session lock "SELECT CONNECTION_ID()")
must session lock "LOCK TABLES t.secret READ"
must sql 1 "INSERT INTO t.secret VALUES (UUID())"
expect "the page names the node, the connection and the table" shows '#summary' "node2 is stalled.* connection $holder .*t\.secret.*KILL it"
expect "as a fault" level_is bad
expect "as status does" soon agrees_with_status 1
expect "one alert has the same words" soon alerts_say "^critical Cluster [^:]*: node2 is stalled \| [^|]* connection $holder for N s[^|]*t\.secret[^|]*KILL it"
expect "the metrics are valid" eval "health_get 3 /metrics | promtool check metrics"
for route in /health /metrics; do
    expect "without the token $route has the problem" eval "anonymous 3 $route | grep -q 'connection $holder'"
    expect "but not the table" eval "! anonymous 3 $route | grep secret"
done
must sql 1 "CREATE USER plain@localhost"
as_plain() { mariadb --no-defaults --socket="$(node_dir 1)/sock" --user=plain --password= -Ne "$1"; }
expect "nor does an ordinary account see it" matches "$(as_plain "SHOW STATUS LIKE 'lockstep_peer_row%'")" "connection $holder [^:]*: \(hidden\)\""
load_start steady 1 t.secret
has_left_flow_control() { [ "$(status 2 lockstep_flow_control_left)" = ON ]; }
must wait_until 60 has_left_flow_control
expect "under steady writes it is still stalled" shows '#summary' 'node2 is stalled.*node2 applies too slowly'
expect "also in its row" shows '#members tbody' 'node2 Stalled'
expect "and no donor" browser_true '!/donor/i.test(document.querySelector("#summary").textContent + document.querySelector("#members").textContent)'
expect "nor in the events" shows '#events' 'node2 is desynced, or has left flow control'
picture stalled
load_stop steady
expect "a link leads to its page, with the token" eval "follow node2; is_page_of node2"
expect "where its row says so too" shows '#members tbody' 'node2 ?this node Stalled'
session_close lock
must open_page 1
expect "the page recovers" all_well

say "  other faults of another node"
must sql 3 "SET GLOBAL wsrep_on = OFF"
expect "wsrep_on=OFF, with the advice" shows '#summary' 'node3 does not replicate.*SET GLOBAL wsrep_on=ON'
must sql 3 "SET GLOBAL wsrep_on = ON"
must all_well
must session_open lock 3
must session lock "LOCK TABLES t.secret READ"
sql 1 "ALTER TABLE t.secret COMMENT 'waits'" &
statement=$!
expect "an ALTER that waits" shows '#summary' 'node3 waits for a lock in ALTER TABLE t\.secret'
must open_page 3
expect "on its node, only that node's writes wait" shows '#work' 'writes on this node wait'
must open_page 1
expect "whose table needs the token" eval "! anonymous 1 /health | grep secret"
session_close lock
must wait $statement
must sql 3 "SET GLOBAL read_only = ON"
expect "read_only is a note" shows '#summary' '^. ?The cluster is healthy.*node3 has read_only set'
must sql 3 "SET GLOBAL read_only = OFF"
must ctl_exits 0 3 drain --timeout=0
expect "and so is a drain" shows '#summary' '^. ?The cluster is healthy.*node3 is drained'
expect "in green" level_is good
picture drained
must ctl_exits 0 3 undrain
expect "the page says whose conflicts it counts" shows '#conflicts' '^No transaction has lost a conflict on node1\.'

say "  the writer refuses its clients"
must eventually ctl_exits 0 1 switchover node1
must session_open admin 1
must session admin "SET GLOBAL max_connections = 10"
refused() {
    as_plain "DO SLEEP(600)" >/dev/null 2>&1 9>&- &
    ! as_plain "DO 1" 2>/dev/null
}
must wait_until 20 refused
expect "an alert fires, with the advice" soon alerts_say 'critical Cluster [^:]*: node1 refuses new connections \| .*raise max_connections'
must session admin "SET GLOBAL max_connections = 100"

say "  the history is late"
late='const real = fetch; fetch = (route, options) => String(route).endsWith("/history") && !window.isThere ?
    new Promise((_, fail) => setTimeout(fail, 4000)) : real(route, options)'
script=$(devtools Page.addScriptToEvaluateOnNewDocument "$(jq --null-input --arg source "$late" '{$source}')")
must open_page 3
expect "the page says so" shows '#charts-note' 'asking again'
must browser_true 'window.isThere = true'
expect "and gets it" shows '#charts-note' '^$'
must devtools Page.removeScriptToEvaluateOnNewDocument "$script" >/dev/null

say "  through a tunnel"
# tunnel PORT HOST: does what ssh -L would.
tunnel() { beside "tunnel$1" socat "TCP-LISTEN:$1,bind=127.0.0.1,fork,reuseaddr" "TCP:$2" && wait_until 10 in_space 4 curl --silent --output /dev/null "http://127.0.0.1:$1/"; }
must tunnel 9200 "${LS_HOST[2]}:9200"
must browser_open "http://localhost:9200/ui#token=$HEALTH_TOKEN"
expect "the page has the commands for its links" shows '#tunnels' "ssh -fN -L 9211:localhost:9200 ${LS_HOST[1]} ssh -fN -L 9213:localhost:9200 ${LS_HOST[3]}\$"
picture tunnel
must tunnel 9213 "${LS_HOST[3]}:9200"
expect "with which they work" eval "follow node3; is_page_of node3"
expect "and stay in the tunnels" browser_true 'location.host === "localhost:9213"'

say "  nodes die"
node_kill 2
must open_page 2
expect "a dead server's page has the members after a reload" shows '#members tbody' '^node1 Unknown.*node2 ?this node No answer.*node3 Unknown'
picture dead
expect "with links" eval "follow node1; is_page_of node1"
expect "a crashed node is an alert" soon alerts_say 'critical Cluster [^:]*: node2 is missing \| .*Start it'
node_kill 3
expect "without quorum the page has the advice of status" shows '#summary' "node1 has no quorum.*Start the missing nodes.*lockstepctl recover --help"
picture no-quorum
