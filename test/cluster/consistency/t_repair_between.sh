# Between two steps of a repair, applications may read and write, and its source may crash. Writers that always hold a row
# do not keep it from being repaired.
# shellcheck shell=bash source=test/cluster/lib/scrub.sh
. "$(dirname "$0")/lib/scrub.sh"
on_all() { for i in 1 2 3; do sql "$i" "SET wsrep_sync_wait=1; $1"; done | paste -sd ' '; }
PAUSE='^BACKUP LOCK' # sent to each of the three nodes

test_begin
must with_plugin
must cluster_start 3
must sql 1 "CREATE DATABASE t; USE t;
    CREATE TABLE dated (id INT PRIMARY KEY, v INT, w INT) WITH SYSTEM VERSIONING; INSERT INTO dated SELECT seq, 0, 0 FROM seq_1_to_600;
    CREATE TABLE lone (id INT PRIMARY KEY); CREATE TABLE cased (id VARCHAR(9) PRIMARY KEY) SELECT CONCAT('k', seq) AS id FROM seq_1_to_1500;
    CREATE TABLE parent (id INT PRIMARY KEY, v INT, n INT) SELECT 1 AS id, 0 AS v, 0 AS n;
    CREATE TABLE child (id SERIAL, p INT REFERENCES parent (id))"
must tables_equal "1 2 3" t.child
log_mark 1 2 3

must alone 3 "UPDATE t.dated SET v = 1"
must repair_stops_before "$PAUSE" 4 t.dated --from node3
expect_same "between two batches, no node lacks a row of a versioned table" "600 600 600" "$(on_all "SELECT COUNT(*) FROM t.dated")"
must sql 3 "SET binlog_row_image=MINIMAL; UPDATE t.dated SET w = 1"
expect "the repair goes on after a write to all of them" repair_ends 0
expect_same "all nodes have that write and the source's rows" "600 600 600" "$(on_all "SELECT COUNT(*) FROM t.dated WHERE v AND w")"

must alone 3 "UPDATE t.cased SET id = UPPER(id)"
must repair_stops_before "$PAUSE" 4 t.cased --from node3
expect_same "nor a row whose key is in another case" "1500 1500 1500" "$(on_all "SELECT COUNT(*) FROM t.cased")"
expect "a second repair is refused meanwhile" ctl_exits 4 2 repair --yes --connect-timeout=60s t.cased --from node1
expect "... and says why" ctl_said "another repair is running"
expect "that repair goes on too" repair_ends 0

must alone 3 "INSERT INTO t.lone SELECT seq FROM t.seq_1_to_20000"
must repair_stops_before '^COMMIT$' 3 t.lone --from node3
node_kill 3
expect "a repair that loses its source in a pause fails" repair_ends 3
expect "... and says what to do" ctl_said 'Repeat the same command when it is back'
must cluster_wait_size 2 1 2
must node_start 3
expect_same "the source still has its rows" 20000 "$(sql 3 "SELECT COUNT(*) FROM t.lone")"
expect "the same command" repairs 0 t.lone --from node3
expect_same "... copies them" "20000 20000 20000" "$(on_all "SELECT COUNT(*) FROM t.lone")"

# clients_start NODE STATEMENT: six of them, which keep their locks for a while before each commit.
clients_start() { for k in 1 2 3 4 5 6; do repeat_start "c$1$k" "$1" "BEGIN; $2; DO SLEEP(0.01); COMMIT;"; done && writes_go_on "$1"; }
clients_stop() { for k in 1 2 3 4 5 6; do load_stop "c$1$k"; done; }
is_repaired() { [ "$(on_all "SELECT v FROM t.parent")" = "0 0 0" ]; }
must alone 3 "UPDATE t.parent SET v = 1"
must clients_start 3 "INSERT INTO t.child (p) VALUES (1)"
expect "a parent is repaired while its node inserts children" eval 'repairs 0 t.parent && is_repaired'
clients_stop 3
must alone 3 "UPDATE t.parent SET v = 1"
must clients_start 3 "SET binlog_row_image=MINIMAL; UPDATE t.parent SET n = n + 1"
expect "so is a row for which its clients queue" eval 'repairs 0 t.parent && is_repaired'
clients_stop 3

must alone 3 "UPDATE t.parent SET v = 1"
for i in 1 3; do must clients_start "$i" "INSERT INTO t.child (p) VALUES (1)"; done
if ! repairs 0 t.parent >/dev/null; then
    expect "if other nodes write it too, the node to relieve is named" ctl_said "node3: .* move the clients to another node"
    clients_stop 3
    must clients_start 2 "INSERT INTO t.child (p) VALUES (1)"
    expect "with its clients on another node, it is repaired" repairs 0 t.parent
    clients_stop 2
else
    clients_stop 3
fi
clients_stop 1
expect "all nodes are equal" eval 'is_repaired && ctl_exits 0 1 verify t --max-pause=30s'
expect "none has left" cluster_wait_size 3 1 2 3
expect "or needed an SST" came_back_by_ist 1 2 3
