# The write port leads to one node after a pause, a switchover, a restart and a reload, and readers notice none of the moves.
# shellcheck shell=bash source=test/cluster/lib/keeps_writer.sh
. "$(dirname "$0")/lib/keeps_writer.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/lib/planned.sh
. "$(dirname "$0")/lib/planned.sh"
test_begin
must gcc -shared -fPIC -o "$LS_WORK/preload.so" "$LS_ROOT"/test/cluster/{monitoring/host_names,shims/slow_atan}.c -lm
NODE_PRELOAD=$LS_WORK/preload.so
NODE_OPTIONS+="ddl.build_min_size=0;"
proxied_cluster

# id_of SESSION; has NODE ID: that connection is open there.
id_of() { session "$1" "SELECT CONNECTION_ID()"; }
has() { [ "$(sql "$1" "SELECT COUNT(*) FROM information_schema.processlist WHERE id = $2")" = 1 ]; }
lacks() { ! has "$@"; }
writer() { status 3 lockstep_writer_name | tr -dc 0-9; }
node_of() { session "$1" "SELECT RIGHT(@@wsrep_node_name, 1)"; }
direct_client() { in_space 3 mariadb --no-defaults --user=app --host="${LS_HOST[$1]}" --skip-ssl --skip-reconnect "${@:2}"; }

expect "a node that has not been the writer gets no grace" wait_until 10 health_is 2 "/writer?drain=404" 503

say "  the writer pauses"
must proxied_session pool 3306
pool=$(id_of pool)
kill -STOP "${LS_PID[1]}"
wait_until 10 shows 3 lockstep_writer_name 'node[23]'
kill -CONT "${LS_PID[1]}"
must shows 3 lockstep_writer_name 'node[23]'
expect "the pool leaves it" wait_until 10 lacks 1 "$pool"
session_close pool
must node_wait 1

say "  switchover"
must make_writer 1
open_reader_on_2() {
    proxied_session reader 3307 && [ "$(node_of reader)" = 2 ] && return 0
    session_close reader
    return 1
}
must wait_until 20 open_reader_on_2
must ctl_exits 0 1 switchover node2
must wait_until 20 routes_only_to 2
must proxied_session pool 3306
must proxied_session busy 3306
SESSION_CLIENT=direct_client session_open direct 2
pool=$(id_of pool) busy=$(id_of busy) direct=$(id_of direct) reader=$(id_of reader)
must session busy "BEGIN; INSERT INTO t.k VALUES ('busy')"
ctl_exits 0 1 switchover node3 --json &
switchover=$!
expect "closes an idle connection" wait_until 15 lacks 2 "$pool"
expect "within the grace" health_is 2 "/writer?drain=404" 404
session_send busy COMMIT
expect "succeeds" wait $switchover
expect "when it has closed both" ctl_json 'j["closed"] == 2'
expect_same "the open transaction has committed" 1 "$(sql 2 "SELECT COUNT(*) FROM t.k WHERE k = 'busy'")"
expect "its connection is closed" lacks 2 "$busy"
expect "the grace ends" wait_until 10 health_is 2 "/writer?drain=404" 503
sleep 1
expect "a reader of the former writer stays" has 2 "$reader"
expect "and so does a client that does not use the proxy" has 2 "$direct"
for name in pool busy reader direct; do session_close $name; done

say "  an ALTER that is built ahead"
must sql 3 "CREATE TABLE t.m (n INT PRIMARY KEY, v DOUBLE AS (ATAN(n)) VIRTUAL); INSERT INTO t.m (n) SELECT seq FROM t.seq_1_to_40000"
must wait_until 20 routes_only_to 3
touch "$(node_dir 3)/slow"
proxied_client 3306 -e "ALTER TABLE t.m ADD KEY (v)" &
alter=$!
must wait_until 20 shows 3 lockstep_ddl_builds building
must ctl_exits 0 1 switchover node2
expect "switchover says that a client remains" ctl_said "node3, 1 stayed busy"
sleep 4
expect "the grace lasts" health_is 3 "/writer?drain=404" 404
rm "$(node_dir 3)/slow"
expect "the client gets its answer" wait $alter
expect "and the grace ends" wait_until 10 health_is 3 "/writer?drain=404" 503

say "  drain"
must make_writer 2
must proxied_session pool 3306
must proxied_session busy 3306
pool=$(id_of pool)
must session busy "BEGIN; INSERT INTO t.k VALUES ('long')"
ctl_exits 0 2 drain --timeout=60s &
drain=$!
expect "an idle connection does not wait for a long transaction" wait_until 15 lacks 2 "$pool"
sleep 5
session_send busy COMMIT
expect "drain succeeds" wait $drain
expect_same "the transaction has outlasted the 5 s" 1 "$(sql 2 "SELECT COUNT(*) FROM t.k WHERE k = 'long'")"
for name in pool busy; do session_close $name; done
must ctl_exits 0 2 undrain
must make_writer 2
must proxied_session busy 3306
busy=$(id_of busy)
must session busy "BEGIN; INSERT INTO t.k VALUES ('too long')"
expect "it fails if a transaction outlasts the time-out" ctl_exits 1 2 drain --timeout=7s
expect "and says what happens" ctl_said "The proxy now cuts"
expect "which is true" wait_until 10 lacks 2 "$busy"
session_close busy
must ctl_exits 0 2 undrain
must make_writer 2
proxied_client 3306 --delimiter=// -e "$(yes "DO SLEEP(0.5);" | head -n 100)" >/dev/null 2>&1 &
restless=$!
sleep 1
expect "it fails if a client is never idle" ctl_exits 1 2 drain --timeout=60s
expect "and says so" ctl_said "always inside a transaction"
wait $restless
must ctl_exits 0 2 undrain

say "  the proxy has a name"
must node_stop 1
must node_start 1 --skip-name-resolve=0
must make_writer 1
must proxied_session pool 3306
must [ "$(session pool "SELECT USER()")" = app@proxy.example ]
ASAN_OPTIONS=verify_asan_link_order=0 LD_PRELOAD=$LS_WORK/preload.so must ctl_exits 0 3 switchover node2 --json
expect "switchover closes its connection" ctl_json 'j["closed"] == 1'
session_close pool
must make_writer 1
must proxied_session pool 3306
must ctl_exits 0 2 switchover node3
expect "or warns, on a machine that does not know the name" ctl_said "'proxy.example' has no address on this machine"
session_close pool
must wait_until 20 routes_only_to 3

say "  restart"
supervise 3
must proxied_session pool 3306
must [ "$(node_of pool)" = 3 ]
pool=$(id_of pool)
managing 3 restart --drain-timeout=10m >"$LS_WORK/restart" 2>&1 &
restart=$!
expect "closes the pool's connection" wait_until 15 lacks 3 "$pool"
expect "within the grace" health_is 3 "/writer?drain=404" 404
expect "and does not wait for the time-out" eval "wait $restart || ! cat '$LS_WORK/restart'"
follow_pids
session_close pool
must make_writer 1

# reload FILE: the former process keeps its sessions.
reload() {
    local former=${LS_PID[haproxy]}
    LS_PID[former$former]=$former
    cp "$1" "$LS_WORK/haproxy/cfg" && haproxy_run "${LS_SPACE[4]}" && sleep 0.3 && kill -USR1 "$former"
}

say "  reload"
must ctl_exits 0 1 haproxy
sed 's/server node/server db/' "$LS_WORK/ctl.out" >"$LS_WORK/printed.cfg"
expect "the command prints the example for these nodes" cmp "$LS_WORK/printed.cfg" "$LS_ROOT/scripts/examples/haproxy-writer-follows.cfg"
must proxied_session pool 3306
pool=$(id_of pool)
git -C "$LS_ROOT" show 271ca7f7:scripts/examples/haproxy-writer-follows.cfg >"$LS_WORK/0.6.0.cfg" ||
    grep -v hard-stop-after "$LS_WORK/printed.cfg" >"$LS_WORK/0.6.0.cfg"
must reload "$LS_WORK/0.6.0.cfg"
expect "no session stays in a process that checks no node" wait_until 10 lacks 1 "$pool"
session_close pool

say "  with the file of 0.6.0"
must proxied_session pool 3306
pool=$(id_of pool)
must make_writer 2
expect "a former writer loses its sessions too" wait_until 10 lacks 1 "$pool"
session_close pool

say "  a split that lasts"
# The node would close the connection after a plain INSERT.
(while [ ! -e "$LS_WORK/enough" ]; do echo "EXECUTE IMMEDIATE 'INSERT INTO t.k VALUES (UUID())';" && sleep 0.3; done |
    proxied_client 3306 >/dev/null 2>&1) 9>&- &
stray=$!
(while [ ! -e "$LS_WORK/enough" ]; do echo "INSERT INTO t.k VALUES (UUID());" && sleep 0.3; done | direct_client 1 >/dev/null 2>&1) 9>&- &
direct=$!
sleep 1
must reload "$LS_WORK/printed.cfg"
must wait_until 20 haproxy_has_checked 4
must make_writer 3
page_has() { health_get "$1" "$2" | grep -qE "$3"; }
expect "is on the page of another node" wait_until 25 page_has 1 /health "node2 takes writes through a proxy"
expect "in its metrics" page_has 1 /metrics '^lockstep_problems\{code="split-writes",level="warning"\} 1'
expect "and in status" ctl_exits 1 3 status
expect "with advice" ctl_said "node2: takes writes through a proxy.*drain --close"
expect "which does not name a node that clients write to directly" eval "! grep 'node1: takes writes' '$LS_WORK/ctl.out'"
must ctl_exits 0 2 drain --close --timeout=5s
must ctl_exits 0 2 undrain
expect "the advice ends it" wait_until 20 eval "! page_has 1 /health split-writes"
touch "$LS_WORK/enough"
wait $stray $direct

say "  a node is missing"
node_kill 1
must wait_until 30 shows 3 wsrep_cluster_size '^2$'
must ctl_exits 0 3 haproxy
expect "the command lists it all the same" eval "sed 's/server node/server db/' '$LS_WORK/ctl.out' | cmp - '$LS_WORK/printed.cfg'"
expect "and says so" ctl_said "node1 is missing"
