# `lockstepctl restart` refuses what the cluster cannot spare, keeps its turn when it is interrupted or the start fails, and
# is finished by repeating it. The preferred writer outlasts a full outage.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/planned.sh"
test_begin
must with_plugin
must cluster_start 3
must keys_table 1 t.k
for i in 1 2 3; do supervise $i; done
restart_exits() { exits_with "$1" manage "$2" restart "${@:3}"; }
turn_of() { sql "$1" "SHOW STATUS LIKE 'lockstep_m%_row_%'" | grep '"turn"' | grep -o '"name": *"[^"]*"' | cut -d '"' -f 4; }
has_turn() { [ "$(turn_of "$1")" = "$2" ]; }
is_writer() { [ "$(status "$1" lockstep_writer)" = ON ]; }
tcp() { mariadb --no-defaults --user=app --host=127.0.0.1 --port="$(node_port "$1")" --batch --skip-column-names --unbuffered --skip-reconnect "${@:2}"; }

say "  what cannot be spared"
expect "a dry run" restart_exits 0 1 --dry-run
must node_stop 3
expect "with a node missing, no second one restarts" restart_exits 4 1 --timeout=1
expect "it says why" ctl_said "node3 is missing"
expect "a stopped node is started" restart_exits 0 3
must sql 1 "SET GLOBAL wsrep_desync=ON"
expect "nor does a donor restart" restart_exits 4 1 --timeout=1
expect "nor become the writer" ctl_exits 4 2 switchover node1
must sql 1 "SET GLOBAL wsrep_desync=OFF"
must ctl_exits 0 2 drain
must ctl_exits 0 3 drain
expect "nor the last node in rotation" eventually restart_exits 4 1 --dry-run
must ctl_exits 0 3 undrain
expect "a drained node restarts" restart_exits 0 2
expect "and stays drained" test -e "$LS_WORK/disabled2"
must ctl_exits 0 2 undrain
expect_same "no other server was started" 32. "$(starts)"

say "  clients"
tcp 1 -e "BEGIN; INSERT INTO t.k VALUES ('open'); DO SLEEP(15); COMMIT" &
open=$!
sleep 100 | tcp 1 2>/dev/null &
LS_PID[idle]=$!
clients_are() { [ "$(sql 1 "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE HOST LIKE '%:%'")" = "$1" ]; }
must wait_until 10 clients_are 2
expect "an open transaction prevents the restart" restart_exits 1 1 --drain-timeout=1
expect "the idle connection was closed" clients_are 1
expect "the node is in rotation again" test ! -e "$LS_WORK/disabled1"
expect "and has no turn" has_turn 1 ""
expect "the transaction commits" wait "$open"
unset "LS_PID[idle]"
sql 1 "BEGIN; INSERT INTO t.k VALUES ('local'); DO SLEEP(12); COMMIT" &
open=$!
expect "so does one on the socket" restart_exits 1 1 --drain-timeout=1
expect "which commits too" wait "$open"

say "  a start that fails"
touch "$(node_dir 1)/broken"
expect "is reported" restart_exits 3 1
expect "the node keeps the turn" eventually has_turn 2 node1
expect "so the next one waits, also with --force" restart_exits 4 2 --timeout=1 --force
expect "and names it" ctl_said "node1 holds the cluster's restart lock"
rm "$(node_dir 1)/broken"
expect "the repeated command finishes" restart_exits 0 1
expect "the drain has ended" test ! -e "$LS_WORK/disabled1"
expect "the turn is free" eventually has_turn 2 ""

say "  killed after the start"
: >"$LS_WORK/starts"
managing 2 restart >/dev/null 2>&1 &
tool=$!
must wait_until 60 test -s "$(node_dir 2)/supervised"
kill -KILL $tool
follow_pids
must wait_until 60 node_is_synced 2
expect "the turn is kept" has_turn 1 node2
expect "the repeated command finishes" restart_exits 0 2
expect_same "without a second restart" 2. "$(starts)"
expect "the drain has ended" test ! -e "$LS_WORK/disabled2"

say "  a turn that is given up"
must sql 3 "SET GLOBAL wsrep_provider_options='cluster.turn=take'"
must sql 1 "SET GLOBAL wsrep_provider_options='cluster.turn=take'; SET GLOBAL wsrep_provider_options='cluster.turn=end'"
expect "no other node takes or ends it" has_turn 1 node3
expect "undrain frees it" ctl_exits 0 3 undrain
expect "on all nodes" eventually has_turn 1 ""

say "  an inconsistent node"
must sql 3 "SET wsrep_on=OFF; INSERT INTO t.k VALUES ('twice')"
must sql 1 "INSERT INTO t.k VALUES ('twice')"
is_out() { [ "$(status 3 wsrep_local_state_comment)" = Inconsistent ]; }
must wait_until 60 is_out
advises_restart() { ctl "$1" status --json 2>&1 | grep -qi "run 'lockstepctl restart' on it"; }
for i in 1 3; do expect "status on node$i names the command" eventually advises_restart $i; done
expect "can be spared, and returns by SST" restart_exits 0 3

say "  the preferred writer"
must ctl_exits 0 1 switchover node3
must sql 3 "SET GLOBAL read_only=ON"
expect "is not the writer while it is read-only" eventually eval 'is_writer 1 || is_writer 2'
must sql 3 "SET GLOBAL read_only=OFF"
expect "and again afterwards" eventually is_writer 3
for i in 1 2 3; do node_kill $i; done
node_launch 1
must node_start 2
must node_start 3
expect "also after a crash of all nodes" eventually is_writer 3
expect "until the preference is ended" ctl_exits 0 2 switchover --any
expect "which moves nothing" is_writer 3
must sql 3 "SET GLOBAL read_only=ON"
must eventually eval 'is_writer 1 || is_writer 2'
must sql 3 "SET GLOBAL read_only=OFF"
sleep 6 # a preferred writer is back after 2 s, or 3 s after the last move
expect "but the role no longer returns" eval 'is_writer 1 || is_writer 2'
