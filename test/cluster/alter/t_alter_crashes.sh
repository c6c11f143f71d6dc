# shellcheck shell=bash
# Nodes that crash, are away or are cut off while lockstepctl alter changes a table on each node, under writes: none is
# Synced afterwards with another table than the rest.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/ctl.sh"
. "$(dirname "$0")/alter.sh"
test_begin
must cluster_start 3
must model_start 600
must sql 1 "CREATE TABLE t.a (id INT PRIMARY KEY, f FLOAT, g FLOAT, h FLOAT, i FLOAT, j FLOAT); INSERT INTO t.a VALUES (1, 1.1, 1.1, 1.1, 1.1, 1.1)"

# hold_open CHANGE NODE: the other nodes have made the change; this one cannot until its session `reader` commits.
hold_open() {
    session_open reader "$2"
    session reader "BEGIN; SELECT COUNT(*) FROM t.a" >/dev/null && alter_launch 1 t.a "$1" &&
        wait_until 60 alter_says "keeps the table open"
}
let_go() { session reader COMMIT && { session_close reader || true; }; }
all_alike() { cluster_wait_size 3 1 2 3 && defined 1 t.a "$1" && defined_alike t.a 1 2 3 && tables_equal "1 2 3" t.a && model_grows 1 2 3; }

must hold_open "MODIFY f VARCHAR(30)" 3
node_kill 1
log_mark 1 2 3
must node_launch 1
expect "the command's node crashes, and waits for an SST" wait_until 120 any_log_says "The SST waits for the end of the schema change"
expect "while the fence stands" refused 1213 2 "UPDATE t.a SET g = 2"
must let_go
expect "the command ends with the other nodes" alter_ends 0
must node_wait 1
expect "all nodes have the new table" all_alike 'f. varchar'

must node_stop 3
log_mark 3
expect "an index while a node is away" ctl_exits 0 1 alter t.a "ADD INDEX (id, g)"
must node_start 3
expect "is built by a method that the node follows by IST" came_back_by_ist 3
expect "to the same table" all_alike 'KEY .id'

must node_stop 3
expect "a change that fails while a node is away" ctl_exits 1 1 alter t.a "MODIFY f INT"
log_mark 3
must node_start 3
expect "costs no SST" came_back_by_ist 3

must hold_open "MODIFY h VARCHAR(30)" 1
must wait_until 60 defined 2 t.a 'h. varchar'
log_mark 2
must sql 2 "SET GLOBAL wsrep_provider_options = 'gmcast.isolate=1'"
must cluster_wait_size 2 1 3
must let_go
expect "a node is cut off after its statement" alter_ends 0
must sql 2 "SET GLOBAL wsrep_provider_options = 'gmcast.isolate=0'"
must node_wait 2
expect "and returns by IST" came_back_by_ist 2
expect "with the same table" all_alike 'h. varchar'

must hold_open "MODIFY i VARCHAR(30)" 3
must wait_until 60 defined 2 t.a 'i. varchar'
must wait_until 60 defined 1 t.a 'i. varchar'
must alter_signal STOP
log_mark 3
expect "--cancel, after most nodes have made the change" ctl_exits 0 2 alter t.a --cancel
expect "says which node follows" ctl_said "node3 makes the change now"
expect "as it does" wait_until 60 log_adds 3 "The schema change has ended"
session_close reader
must alter_signal KILL
must alter_ends 137
expect "all nodes have the change" all_alike 'i. varchar'

must hold_open "MODIFY j VARCHAR(30)" 3
must alter_signal STOP # or it may notice the crashes, and end by itself
for i in 1 2 3; do node_kill "$i"; done
session_close reader
must alter_signal KILL
must alter_ends 137
for i in 1 2 3; do must node_launch "$i"; done
for i in 1 2 3; do must node_wait "$i"; done
expect "after a crash of all nodes, all have one table" all_alike 'j. (float|varchar)'
expect "which takes writes" sql 2 "UPDATE t.a SET g = 2"
expect "no write is lost" model_holds
