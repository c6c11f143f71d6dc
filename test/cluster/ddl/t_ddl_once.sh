# shellcheck shell=bash
# All nodes crash in or just after a statement that is not idempotent. It never runs twice, and the nodes end up equal.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
other_engines keep
test_begin
NODE_CNF="wsrep-mode=REPLICATE_MYISAM
innodb-flush-log-at-timeout=6"
must gcc -shared -fPIC -o "$LS_WORK/hold_ddl.so" shims/hold_ddl.c
NODE_PRELOAD=$LS_WORK/hold_ddl.so
must cluster_start_on_disks 3 700
must sql 1 "CREATE DATABASE d; CREATE TABLE d.a (c CHAR(1) PRIMARY KEY); CREATE TABLE d.b LIKE d.a;
    INSERT INTO d.a VALUES ('a'); INSERT INTO d.b VALUES ('b')"

current() { sql "$1" "SET wsrep_sync_wait = 15; $2"; }
everywhere() { for node in 1 2 3; do current $node "$1"; done | paste -sd ' '; }
kill_all() {
    for node; do kill -KILL "$(node_pid "$node")"; done
    for node; do node_kill "$node"; done
}
start_all() {
    for node; do node_launch "$node"; done
    for node; do must node_wait "$node" 120; done
}
is_marked() { grep -q '^ddl:' "$(node_dir "$1")/data/grastate.dat"; }
swap="RENAME TABLE d.a TO d.x, d.b TO d.a, d.x TO d.b"

must sql 1 "$swap"
for node in 1 2 3; do
    must current $node "SELECT 1 FROM d.a" >/dev/null
    must wait_until 20 eval "! is_marked $node"
done
must power_cut 1 2 3
start_all 1 2 3
expect_same "a power cut just after a swap of two tables does not repeat it" "b b b" "$(everywhere "SELECT c FROM d.a")"

# Each node has completed the swap, and crashes before grastate.dat says so.
for node in 1 2 3; do echo "./d/x.frm" >"$(node_dir $node)/data/hold_ddl"; done
sql 1 "$swap" 2>/dev/null &
for node in 1 2 3; do
    data=$(node_dir $node)/data
    must wait_until 20 test -e "$data/hold_ddl.reached"
    cp "$data/grastate.dat" "$LS_WORK/marked$node"
done
for node in 1 2 3; do rm "$(node_dir $node)/data/"hold_ddl*; done
must wait $!
for node in 1 2 3; do must current $node "SELECT 1 FROM d.a" >/dev/null; done
kill_all 1 2 3
for node in 1 2 3; do cp "$LS_WORK/marked$node" "$(node_dir $node)/data/grastate.dat"; done
start_all 1 2 3
expect_same "nor does a crash at its very end" "a a a" "$(everywhere "SELECT c FROM d.a")"

must sql 1 "CREATE TABLE d.m (id INT PRIMARY KEY, n INT) ENGINE=MyISAM;
    INSERT INTO d.m VALUES $(seq -f '(%g, 0)' -s, 20)"
must current 3 "SELECT 1 FROM d.m" >/dev/null
must node_stop 3
must cluster_wait_size 2 1 2
sql 1 "UPDATE d.m SET n = n + 1 + SLEEP(0.5)" 2>/dev/null &
for node in 1 2; do must wait_until 20 is_marked $node; done
sleep 2 # some rows are changed
kill_all 1 2
wait $!
log_mark 1 2 3
start_all 1 2
expect_same "an interrupted UPDATE of a MyISAM table is not repeated" 1 "$(current 1 "SELECT MAX(n) FROM d.m")"
expect "  which is logged" any_log_says "is not executed again, because it could take effect twice"
node_launch 3
expect "a node that was away cannot prove that it is equal" wait_until 90 log_adds 3 "recovered from interrupted DDL without"
expect "  and never was Synced" eval "! log_adds 3 'Synchronized with group'"
node_kill 3
must node_start 3
expect "  after its SST the nodes are equal" tables_equal "1 2 3" d.m
log_mark 2
must node_stop 2
must node_start 2
expect "a copy of the recovery source restarts without an SST" came_back_by_ist 2
