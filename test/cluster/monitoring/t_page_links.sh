# Each link of the live page leads where it says, with daemons on different ports of one address, as in the demo.
# The page works behind a reverse proxy with a password, and without site storage.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=scripts/lib/browser.sh
. "$LS_ROOT/scripts/lib/browser.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
test_begin
need haproxy
must with_plugin
must spaces_make 1
# All nodes and the browser share that namespace.
for i in 2 3; do LS_SPACE[$i]=${LS_SPACE[1]} LS_HOST[$i]=${LS_HOST[1]}; done
must cluster_start 3
for i in 1 2 3; do must health_start $i; done
must sql 1 "CREATE DATABASE t; CREATE TABLE t.secret (id INT PRIMARY KEY, v INT); INSERT INTO t.secret VALUES (1, 0)"
must session_open loser 1
session loser "BEGIN; UPDATE t.secret SET v = 1"
must sql 2 "UPDATE t.secret SET v = 2"
must sql 1 "SELECT * FROM t.secret" >/dev/null
session loser COMMIT >/dev/null 2>&1
must browser_start 1

matches() { [[ $1 =~ $2 ]] || { say "    found: ${1:0:400}" && return 1; }; }
has() { matches "$(browser_text "$1")" "$2"; }
shows() { wait_until 20 has "$@" >/dev/null 2>&1 || has "$@"; }
click() { shows body "$1" && browser_eval '[...document.links].find((a) => a.textContent === arguments[0]).click()' "$1" >/dev/null; }
is_page_of() { shows '#source' "seen from $1\$" && shows '#token' '^$'; }
open_page() { browser_open about:blank && browser_open "$1/ui#token=$HEALTH_TOKEN"; }
first=$(health_url 1 "")

must browser_open "$first/ui"
expect "without the token the conflicts say that names are hidden" shows '#conflicts tbody' '^\(names are hidden\) [01] 1$'
must browser_open "$first/ui#token=$HEALTH_TOKEN"
expect "with it in the same tab, the old conflict is not new" shows '#conflicts tbody' '^t\.secret 0 1$'
for link in JSON Metrics; do
    must open_page "$first"
    must is_page_of node1
    must click $link
    expect "the link $link keeps the token" shows pre 't\.secret'
done
must open_page "$first"
for name in node2 node3 node1; do
    must shows '#members tbody' 'node1.*node2.*node3'
    expect "the link to $name leads to its daemon" eval "click $name && is_page_of $name"
done
expect "lockstepctl page prints that port" eval "in_space 2 $(ctl_program) --defaults-file=$(node_dir 2)/my.cnf --user=app \
    --socket=$(node_dir 2)/sock page | grep -q ':$(node_health_port 2)/ui'"
must sql 1 "CREATE USER plain@localhost"
client 1 --user=plain --password= --comments -e "/* lockstep: health port 81 */ SHOW STATUS LIKE 'lockstep_member_row%'" >"$LS_WORK/rows"
expect "an ordinary account cannot redirect the links" eval "grep -q health_port '$LS_WORK/rows' && ! grep -E 'health_port\": ?81\\b' '$LS_WORK/rows'"

say "  behind a reverse proxy"
cat >"$LS_WORK/proxy.cfg" <<CFG
userlist people
    user dba insecure-password hush
listen page
    mode http
    bind 127.0.0.1:8080
    timeout connect 5s
    timeout client 30s
    timeout server 30s
    http-request auth unless { http_auth(people) }
    http-request deny if { path_end /health } { hdr(Lockstep-Token) -m beg refused }
    http-request replace-path /db1/(.*) /\\1
    server node1 ${first#http://}
CFG
into_space 1 setsid haproxy -db -f "$LS_WORK/proxy.cfg" 9>&- >"$LS_WORK/proxy.log" 2>&1 &
LS_PID[proxy]=$!
disown $!
must wait_until 10 in_space 1 curl --silent --output /dev/null http://127.0.0.1:8080/
must open_page http://dba:hush@127.0.0.1:8080/db1
expect "the page has the names" shows '#conflicts tbody' '^t\.secret'
expect "  and so has its link" eval "click JSON && shows pre 't\\.secret'"
must browser_open "http://127.0.0.1:8080/db1/ui#token=refused-by-the-proxy"
expect "a refusal is the proxy's" shows '#summary' 'A proxy refuses.*403'

say "  a server is down"
must node_kill 2
must health_stop 2
must health_start 2
must open_page "$(health_url 2 "")"
expect "its restarted daemon knows its name" shows '#headline' '^The server on node2 does not answer'
expect "  and leads to another node" eval "click node3 && is_page_of node3"

say "  without site storage"
refusal='Object.defineProperty(window, "sessionStorage", { get() { throw new DOMException("denied", "SecurityError"); } })'
must devtools Page.addScriptToEvaluateOnNewDocument "$(jq --null-input --arg source "$refusal" '{$source}')" >/dev/null
must open_page "$first"
expect "the page has the names" shows '#conflicts tbody' '^t\.secret'
