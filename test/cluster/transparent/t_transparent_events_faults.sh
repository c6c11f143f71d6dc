# shellcheck shell=bash
# With cluster.transparent no occurrence of an event runs twice, although each new writer's clock is behind the last one's:
# across the switch, a switchover, a crash, an SST, a frozen writer and a full restart. One that is due during a failover runs late.
# shellcheck source=test/cluster/transparent/events.sh
. "$(dirname "$0")/transparent/events.sh"
without_switch
test_begin
must with_plugin
must gcc -shared -fPIC -o "$LS_WORK/wrong_clock.so" "$LS_ROOT/test/cluster/shims/wrong_clock.c"
must cluster_prepare 3
# Node 1 has the right time, and each further node is 6 s behind.
start() { CLOCK_OFFSET=$((6 - 6 * $1)) NODE_PRELOAD=$LS_WORK/wrong_clock.so node_launch "$@"; }
start 1 --wsrep-new-cluster
must node_wait 1
for i in 2 3; do
    start $i
    must node_wait $i
done
expect_same "the clocks differ" 1 "$(($(sql 1 "SELECT UNIX_TIMESTAMP()") - $(sql 3 "SELECT UNIX_TIMESTAMP()") >= 11))"
must move_writer 2
must runs_table 1
must sql 1 "CREATE EVENT t.tick ON SCHEDULE EVERY 2 SECOND STARTS '2020-01-01' $(notes tick)"
# Runs of a period that another node had passed already. A run can be delayed into the next period, so equal ones prove nothing.
repeated() { synced_sql "$1" "SELECT COUNT(*) FROM t.runs a JOIN t.runs b ON a.id < b.id AND a.event = 'tick' AND b.event = 'tick' AND a.node <> b.node AND a.at DIV 2 > b.at DIV 2"; }
moved() { # WHAT NODE
    expect_same "$1: node$2 runs the event" "node$2" "$(wait_until 60 eval "[[ \$(runs $2 tick) = *node$2 ]]" && next_runs "$2" tick 1)"
    expect_same "  and repeats no occurrence" 0 "$(repeated "$2")"
}
must next_runs 1 tick 2
must transparent_set yes 1 2 3
moved "the switch" 2
must move_writer 3
moved "a switchover" 3

must move_writer 1
moved "another" 1
must sql 1 "CREATE EVENT t.once ON SCHEDULE AT NOW() ON COMPLETION PRESERVE $(notes once)"
must eventually has_run 1 once node1
node_kill 1
find_writer() { for writer in "$@"; do is_writer "$writer" && return; done; }
must wait_until 30 find_writer 2 3
moved "a crash" "$writer"

must node_wipe 1
start 1
must node_wait 1
expect "a node has the events after an SST" eventually shows tick ENABLED 1
must move_writer 1
moved "an SST" 1

# Both are due by all clocks while no node can be the writer.
must sql 1 "CREATE EVENT t.missed ON SCHEDULE AT NOW() + INTERVAL 4 SECOND $(notes missed);
    CREATE EVENT t.missed_daily ON SCHEDULE EVERY 1 DAY STARTS NOW() + INTERVAL 4 SECOND $(notes missed_daily)"
must eventually shows missed_daily ENABLED 2 3
for i in 2 3; do must sql $i "SET GLOBAL read_only = ON"; done
kill -STOP "$(node_pid 1)"
must wait_until 60 shows missed DISABLED 2 3
must sql 2 "SET GLOBAL read_only = OFF"
expect "a one-time event that was due in a failover runs late" eventually has_run 2 missed node2
expect "so does a recurring one" eventually has_run 2 missed_daily node2
moved "a frozen writer" 2
kill -CONT "$(node_pid 1)"
must sql 3 "SET GLOBAL read_only = OFF"
must node_wait 1
must wait_until 60 is_writer 1 # the last switchover still prefers it
moved "its return" 1
for i in 3 2 1; do node_kill $i; done
for i in 1 2 3; do start $i; done
for i in 1 2 3; do must node_wait $i; done
must move_writer 3
moved "a crash of all nodes" 3
expect_same "the other events have run once" "node1 node2 node2" "$(for event in once missed missed_daily; do runs 3 $event; done | xargs)"
must sql 3 "ALTER EVENT t.tick DISABLE"
expect "the nodes are equal" eventually tables_equal "1 2 3" t.runs mysql.lockstep_events
