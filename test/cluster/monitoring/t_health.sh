# The health endpoint, as a daemon and inside the server: what load balancers, people and Prometheus are
# told in each state, one writer at most, and what strangers and hung servers cannot do to it.
. "$(dirname "$0")/lib.sh"
test_begin
must with_plugin
must cluster_prepare 3
for i in 1 2 3; do
    # Inside of the servers it has the ports of the nodes' rows behind those of the daemon.
    printf 'lockstep_health_port=%s\nlockstep_health_agent_port=%s\nlockstep_health_listen=127.0.0.1\nlockstep_health_disabled_file=%s\n' \
        "$(port_of $i 6)" "$(port_of $i 7)" "$LS_WORK/disabled$i" >"$LS_WORK/own$i"
    sed -i "/^lockstep_health/d; /^plugin-load-add/r $LS_WORK/own$i" "$(node_dir $i)/my.cnf"
done
must cluster_launch
must keys_table 1 t.k
for i in 1 2 3; do must health_start $i; done
inside_code() { curl --silent --max-time 1.5 --output /dev/null --write-out '%{http_code}' "http://127.0.0.1:$(port_of "$1" 6)$2"; }
both_are() { health_is "$1" "$2" "$3" && [ "$(inside_code "$1" "$2")" = "$3" ]; }
within() { wait_until 10 "$@"; }
# writers: how many are the writer by either endpoint, asked as nearly at once as can be.
writers() {
    local i
    for i in 1 2 3; do health_code "$i" /writer >"$LS_WORK/w$i" & inside_code "$i" /writer >"$LS_WORK/v$i" & done
    wait $(jobs -p)
    for i in 1 2 3; do cat "$LS_WORK/w$i" "$LS_WORK/v$i" | grep -q 200 && echo "node$i"; done | wc -l
}
one_writer() { [ "$(writers)" = 1 ]; }

for i in 1 2 3; do expect "node$i is up, by both" within both_are $i / 200; done
for method in GET HEAD OPTIONS; do
    expect_same "$method" 200 "$(health_code 1 / $([ $method = HEAD ] && echo --head || echo --request $method))"
done
expect_same "HTTP/1.0, as HAProxy asks" "HTTP/1.1 200 OK" "$(exec 3<>"/dev/tcp/127.0.0.1/$(node_health_port 1)" && printf 'OPTIONS / HTTP/1.0\r\n\r\n' >&3 && head -n 1 <&3 | tr -d '\r')"
expect_same "another method" 405 "$(health_code 1 / --request DELETE)"
expect_same "a body is not wanted" 405 "$(health_code 1 / --data x)"
expect_same "another path" 404 "$(health_code 1 /nothing)"
expect_same "the agent" "up 100%" "$(health_agent 1)"
expect "one writer" within one_writer
expect "the report is JSON" eval 'health_get 1 /health | /usr/bin/python3 -c "import json, sys; r = json.load(sys.stdin); assert r[\"up\"] and r[\"cluster_size\"] == 3 and r[\"node\"] == \"node1\""'
need promtool
expect "promtool takes the metrics" eval 'health_get 1 /metrics | promtool check metrics'
expect "and those from inside" eval 'curl --silent "http://127.0.0.1:$(port_of 1 6)/metrics" | promtool check metrics'
expect "and the alert rules" promtool test rules "$LS_ROOT/scripts/examples/prometheus-alerts-test.yml"
# Names that rules and dashboard use are served; a conflict, a pause and a transfer bring the rest.
must sql 1 "INSERT INTO t.k VALUES ('a')"
quarrel() { # both at once, which a loaded machine does not promise
    local i n loops=()
    for i in 1 2; do
        (for n in $(seq 150); do echo "UPDATE t.k SET k='$i-$n'; UPDATE t.k SET k='a';"; done | client $i --force >/dev/null 2>&1) &
        loops+=($!)
    done
    wait "${loops[@]}"
    sleep 0.5 # the endpoint asks its server four times a second
    for i in 1 2 3; do health_get $i /metrics >"$LS_WORK/metrics$i"; done
    grep -q '^lockstep_conflicts_total{table="t.k"} [1-9]' "$LS_WORK"/metrics?
}
expect "conflicts by table" wait_until 100 quarrel
cat >"$LS_WORK/names.py" <<'PY'
import json, re, sys
text = "".join(open(f).read() for f in sys.argv[3:])
served = set(re.findall(r"^# TYPE (\w+)", text, re.M))
used = set(re.findall(r"\blockstep_\w+", " ".join(re.findall(r"expr: (.*)", open(sys.argv[1]).read()) +
    [t["expr"] for p in json.load(open(sys.argv[2]))["panels"] for t in p["targets"]])))
used = {re.sub(r"_bucket$", "", name) for name in used}
late = {"lockstep_differences", "lockstep_member_inconsistent", "lockstep_scrub_equal_age_seconds", "lockstep_scrub_interval_seconds",
        "lockstep_member_missing", "lockstep_transfer_done", "lockstep_transfer_total", "lockstep_flow_control_asked_seconds_total",
        "lockstep_replica_lag_seconds", "lockstep_certificate_days"} # on a replica; with TLS
late |= {name for name in used if re.match("lockstep_(backup|archive)_", name)} # t_backup_setup.sh has them
late.add("lockstep_restore_obstacle_seqno") # while a new backup is needed
late.add("lockstep_problem_info") # while there is one
assert used and served
print(" ".join(sorted(used - served - late)))
PY
expect_silent "what the rules and the dashboard ask for is served" /usr/bin/python3 "$LS_WORK/names.py" \
    "$LS_ROOT/scripts/examples/prometheus-alerts.yml" "$LS_ROOT/scripts/examples/grafana-dashboard.json" "$LS_WORK"/metrics?

# States.
must sql 2 "SET GLOBAL wsrep_desync=ON"
expect "a desynced node is out" within both_are 2 / 503
expect_same "but for Consul's warning" 429 "$(health_code 2 '/health?donor=429')"
expect "and says why" grep -q "wsrep_desync" <<<"$(health_get 2 /)"
expect "the agent, too" grep -q "^down #.*desync" <<<"$(health_agent 2)"
must sql 2 "SET GLOBAL wsrep_desync=OFF"
expect "it is back" within both_are 2 / 200
must sql 2 "SET GLOBAL read_only=ON"
expect "a read-only server is out" within both_are 2 / 503
expect_same "but good for reads" 200 "$(health_code 2 /replica)"
must sql 2 "SET GLOBAL read_only=OFF"
expect "it is back" within both_are 2 / 200
must sql 2 "SET GLOBAL wsrep_reject_queries=ALL"
expect "a server that rejects queries is out" within both_are 2 / 503
expect "and says why" grep -q "rejects queries" <<<"$(health_get 2 /)"
must sql 2 "SET GLOBAL wsrep_reject_queries=NONE"
expect "it is back" within both_are 2 / 200
kill -STOP "$(node_pid 2)" "$(node_pid 3)"
expect "a server without a majority is out" within both_are 1 / 503
says_alone() { health_get 1 / | grep -qi "primary"; }
expect "and says why" within says_alone
kill -CONT "$(node_pid 2)" "$(node_pid 3)"
for i in 1 2 3; do expect "node$i is back" within both_are $i / 200; done
expect "one writer" within one_writer
touch "$LS_WORK/disabled3"
expect "taken out by hand" within both_are 3 / 503
expect "says so" grep -q "disabled by the operator" <<<"$(health_get 3 /)"
rm "$LS_WORK/disabled3"
expect "it is back" within both_are 3 / 200

# The writer is desynced, and stays.
writes_first() { first=$(health_writer) && [[ $first = [123] ]]; } # while it moves: none, or one after the other
must wait_until 30 writes_first
must sql "$first" "SET GLOBAL wsrep_desync=ON"
moved() { now=$(health_writer) && [ -n "$now" ] && [ "$now" != "$first" ]; }
expect "a desynced node is out of rotation" within both_are "$first" / 503
sleep 1
expect "but stays the writer" within both_are "$first" /writer 200
must sql "$first" "SET GLOBAL wsrep_desync=OFF"
expect "the desynced one is back" within both_are "$first" / 200

# So it does from one that was taken out by hand.
must within writes_first
touch "$LS_WORK/disabled$first"
expect "the writer moves from a server taken out by hand" within moved
rm "$LS_WORK/disabled$first"
expect "which is back" within both_are "$first" / 200

# So it does from a read-only one, which stays good for reads.
must within writes_first
must sql "$first" "SET GLOBAL read_only=ON"
expect "the writer moves from a read-only server" within moved
expect_same "which is good for reads" 200 "$(health_code "$first" /replica)"
must sql "$first" "SET GLOBAL read_only=OFF"
expect "it is back" within both_are "$first" / 200

# Kills and stops: never two writers, and soon one again.
two=
for round in 1 2 3; do
    must within writes_first
    victim=$first
    kill -"$([ $round = 2 ] && echo STOP || echo KILL)" "$(node_pid "$victim")"
    # Answers of one moment may lie around a move when the machine is busy: then not twice in a row.
    for n in $(seq 15); do [ "$(writers)" -le 1 ] || [ "$(writers)" -le 1 ] || two=$round; done
    expect "a writer again after round $round" within one_writer
    if [ $round = 2 ]; then
        expect "a hung server is out, within the time-out" health_is "$victim" / 503
        kill -CONT "$(node_pid "$victim")"
    else
        node_kill "$victim"
        must node_launch "$victim"
    fi
    must node_wait "$victim"
    expect "node$victim is up again" within both_are "$victim" / 200
done
expect "never two writers${two:+ (round $two)}" [ -z "$two" ]

# Strangers: connections that say nothing or little, garbage, headers without end.
cat >"$LS_WORK/stranger.py" <<'PY'
import os, resource, socket, sys, time
resource.setrlimit(resource.RLIMIT_NOFILE, (8192, 8192))
port, held = int(sys.argv[1]), []
for i in range(3000):
    s = socket.socket()
    s.setblocking(False)
    s.connect_ex(("127.0.0.1", port))
    held.append(s)
time.sleep(0.5)
for n in range(40):
    for i, s in enumerate(held):
        try:
            s.send(b"G" if i % 3 else os.urandom(64))
        except OSError:
            pass
    if n == 0:
        print("ready", flush=True)
    time.sleep(0.2)
PY
for port in "$(node_health_port 1)" "$(port_of 1 6)"; do
    coproc STRANGER { exec /usr/bin/python3 "$LS_WORK/stranger.py" "$port"; }
    stranger=$STRANGER_PID # bash unsets that when the process ends
    must read -r -t 20 ready <&"${STRANGER[0]}"
    answered=0
    for n in $(seq 20); do
        [ "$(curl --silent --max-time 60 --output /dev/null --write-out '%{http_code}' "http://127.0.0.1:$port/")" = 200 ] && answered=$((answered + 1))
    done
    expect_same "with 3,000 strangers on port $port all checks are answered" 20 "$answered"
    kill "$stranger" 2>/dev/null
    wait "$stranger" 2>/dev/null
done
head -c 1000000 /dev/zero | tr '\0' 'a' | timeout 20 socat -u - "TCP:127.0.0.1:$(node_health_port 1)" 2>/dev/null
expect_same "after headers without end a check is answered" 200 "$(health_code 1 /)"

# Crowds of honest checks. crowd COUNT STATUS [PID]: with a PID they connect first, and ask while that process stands still.
crowd() {
    /usr/bin/python3 - "$(node_health_port 1)" "$@" <<'PY'
import collections, os, resource, signal, socket, sys, time
resource.setrlimit(resource.RLIMIT_NOFILE, (8192, 8192))
port, count, wanted, pids = int(sys.argv[1]), int(sys.argv[2]), sys.argv[3], sys.argv[4:]
patience = 4 if pids else 20  # a daemon that has overlooked them wakes up after 5 s, to end idle connections
connections = (socket.create_connection(("127.0.0.1", port), patience) for i in range(count))
for pid in pids:
    connections = list(connections)
    time.sleep(0.3)
    os.kill(int(pid), signal.SIGSTOP)
    time.sleep(0.1)
held = []
for s in connections:
    s.sendall(b"OPTIONS / HTTP/1.0\r\n\r\n")
    held.append(s)
for pid in pids:
    os.kill(int(pid), signal.SIGCONT)
answers = collections.Counter(s.recv(1000)[9:12].decode() or "none" for s in held)
if answers[wanted] != count:
    sys.exit(f"    answers: {dict(answers)}")
PY
}
expect "2,000 checks at once are answered" crowd 2000 200
expect "so are 128, a full round of libmicrohttpd's with epoll" crowd 128 200 "${LS_PID[health1]}"
kill -STOP "$(node_pid 1)"
sleep 0.3 # its last answer is too old then
expect "and 2,000 that have to wait for the server" crowd 2000 503
kill -CONT "$(node_pid 1)"
must node_wait 1
ticks() { awk '{ print $14 + $15 }' "/proc/${LS_PID[health1]}/stat"; }

# Wrong command lines and files.
says() {
    local want=$1 out rc
    shift
    out=$(timeout 10 "$LS_WORK/health" "$@" 2>&1 </dev/null)
    rc=$?
    [ "$rc" = 1 ] && grep -qE -e "$want" <<<"$out" && return 0
    say "    status $rc: $out"
    return 1
}
printf 'port = 99999\n' >"$LS_WORK/bad1"
printf 'nonsense = 1\n' >"$LS_WORK/bad2"
expect "a port that is none" says "expected a number from 1 to 65535" --port 0
expect "a time that is none" says "0.1 to 60" --timeout soon
expect "a flag that is none" says "give yes or no" --available-when-donor=perhaps
expect "a lag that is none" says "expected a number" --max-lag -1
expect "an option that is none" says "unrecognized option" --nonsense
expect "a word too much" says "unexpected argument" word
expect "a file that is missing" says "configuration file" --config /nowhere
expect "a value in a file" says "bad1.*line 1: --port: '99999'" --config "$LS_WORK/bad1"
expect "a name in a file" says "bad2.*line 1: there is no option 'nonsense'" --config "$LS_WORK/bad2"
expect "socket and host" says "one of them" --socket /x --host y
expect "one port for both" says "the same" --port 9300 --agent-port 9300
expect "a host that is none" says "." --host 'a b:c'
expect "a password file that is missing" says "password file '/nowhere' does not exist" --password-file /nowhere
expect "a log file that cannot be" says "cannot open the log file" --log /nowhere/log
expect "a port that is taken" says "in use" --port "$(node_health_port 1)" --listen 127.0.0.1 --agent-port 0
expect "an address that is not ours" says "Give an address" --port "$(port_of 5 4)" --listen 192.0.2.1
expect "a password that is wrong is 503, and said" eval '
    (timeout 5 "$LS_WORK/health" --port "$(port_of 5 4)" --agent-port 0 --socket "$(node_dir 1)/sock" --user nobody >"$LS_WORK/nobody.log" 2>&1 &)
    wait_until 5 curl --silent --output /dev/null "http://127.0.0.1:$(port_of 5 4)/"
    [ "$(curl --silent --output /dev/null --write-out "%{http_code}" "http://127.0.0.1:$(port_of 5 4)/")" = 503 ] && grep -q "Access denied" "$LS_WORK/nobody.log"'
before=$(ticks)
for n in $(seq 100); do health_code 1 / >/dev/null; done
say "    100 checks took $(($(ticks) - before)) hundredths of a second of the daemon's CPU"
for i in 1 2 3; do expect "TERM ends the daemon of node$i" health_stop $i; done
