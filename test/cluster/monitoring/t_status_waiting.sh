# What an operator sees when things are down: the health port of a node that waits for quorum, `status` on an arbitrator
# and on a stopped node, and a status plugin whose port is taken.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
LS_OWN_PORTS=yes
LS_NET=10.0.0
NODE_CNF="loose_lockstep_health_port=9200
loose_lockstep_health_agent_port=9201"
test_begin
must with_plugin
must spaces_make 3
NODES=3
for i in 1 2; do must node_prepare $i; done
must node_start 1 --wsrep-new-cluster
must node_start 2
arbitrator_launch 3
must wait_until 60 arbitrator_counts 3 1
on_arbitrator() { exits_with "$1" in_space 3 "$(ctl_program)" --no-defaults status --arbitrator="$(arbitrator_state 3)" "${@:2}"; }
by_files() { exits_with "$1" in_space "$2" "$(ctl_program)" --defaults-file="$(node_dir "$2")/my.cnf" --user=app --socket="$(node_dir "$2")/sock" "${@:3}"; }

say "  all is well"
expect "the arbitrator's view is healthy" eventually on_arbitrator 0
expect "and has the nodes" eval 'ctl_said "healthy, 3 members" && ctl_said "^node2 .*Synced" && ctl_said "^arbitrator3 +arbitrator"'
closed_pipe() { { sleep 0.5 && ctl 1 status; } 2>"$LS_WORK/pipe.err" | true; cat "$LS_WORK/pipe.err"; }
expect_silent "a reader that has left gets no message" closed_pipe

say "  a node is stopped"
must node_stop 2
expect "the arbitrator misses it" eventually on_arbitrator 1 --json
expect "by name" ctl_json '[m["name"] for m in j["missing"]] == ["node2"] and j["quorum"]'
expect "and blames no address list" ctl_json 'not any("wsrep_cluster_address" in p["text"] for p in j["problems"])'
expect "status on that node" by_files 1 2 status
expect_same "has one row with its name" 1 "$(grep -c '^node2 ' "$LS_WORK/ctl.out")"
expect "and none with the socket's" test -z "$(grep '^/' "$LS_WORK/ctl.out")"

say "  its ports are taken"
take_port() {
    into_space 2 python3 -m http.server --directory "$LS_WORK/tmp" "$1" >/dev/null 2>&1 9>&- &
    holder=$!
    LS_PID[holder]=$holder
    wait_until 10 in_space 2 curl --silent --output /dev/null "http://127.0.0.1:$1/"
}
must take_port 9201
must node_start 2
expect "without the agent's port, HTTP is served" wait_until 10 health_is 2 / 200
kill "$holder"
must node_stop 2
must take_port 9200
log_mark 2
must node_start 2
expect "without the HTTP port, the status variables work" test -n "$(status 2 lockstep_version)"
expect "the log says why there is no endpoint" log_adds 2 "cannot start the health endpoint: .*9200"
expect_same "and its variable shows that" 0 "$(sql 2 "SELECT @@lockstep_health_port")"
kill "$holder"
unset "LS_PID[holder]"

say "  no quorum"
for i in 1 2; do node_kill $i; done
expect "the arbitrator says so" eventually eval 'on_arbitrator 1 && ctl_said "no quorum"'
node_kill 3
expect "a stopped one does not answer" on_arbitrator 3
node_launch 1
expect "the waiting node's health port answers" wait_until 30 health_is 1 / 503
waits_for() { health_get 1 / | grep -q "$1"; }
expect "and names what is missing" wait_until 30 waits_for node2
expect "the page is there" health_is 1 /ui 200
expect "it is no writer" health_is 1 /writer 503
must node_start 2
expect "once it has started, the same port says that it is up" wait_until 30 health_is 1 / 200
expect "and the agent answers" eval 'health_agent 1 | grep -q "^up"'
must health_get 1 /health >"$LS_WORK/events"
expect "the events say how many members there are" grep -q "The cluster has" "$LS_WORK/events"
expect "and name no view and no term" test -z "$(grep -E 'View [0-9]|term [0-9]' "$LS_WORK/events")"
