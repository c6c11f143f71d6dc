# A cluster changes to server.patches=no and back, node by node and under load with DDL. No node needs an SST.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
NODE_OPTIONS="server.patches=yes" must cluster_start 3
must keys_table 1 t.k
must sql 1 "CREATE TABLE t.parent (i INT PRIMARY KEY); CREATE TABLE t.child (i INT PRIMARY KEY, p INT,
    FOREIGN KEY (p) REFERENCES t.parent (i) ON DELETE CASCADE)"
is_patched() { "$LS_ROOT/test/cluster/server/server_memory.py" "$(node_pid "$1")" | grep -c provider.so | sed 's/^0$/no/; s/^[0-9]*$/yes/'; }
step=0 loads=()
log_mark 1 2 3
for patches in no yes; do
    for node in 1 2 3; do
        step=$((step + 1))
        others=$(echo 1 2 3 | tr -d $node)
        for i in $others; do load_start "s${step}n$i" "$i" t.k && loads+=("s${step}n$i"); done
        must node_stop $node
        NODE_OPTIONS="server.patches=$patches" must node_configure $node
        must node_start $node
        expect_same "node$node has changed its mode" $patches "$(is_patched $node)"
        for i in 1 2 3; do
            must sql $i "SET wsrep_sync_wait = 15; ALTER TABLE t.child ADD c$step$i INT DEFAULT $i;
                INSERT INTO t.parent VALUES ($step$i), (-$step$i); INSERT INTO t.child (i, p) SELECT i, i FROM t.parent WHERE ABS(i) = $step$i;
                DELETE FROM t.parent WHERE i = -$step$i"
        done
        for i in $others; do
            must load_grows "s${step}n$i"
            load_stop "s${step}n$i"
        done
    done
done
for load in "${loads[@]}"; do
    expect "nothing of load $load is lost" nothing_lost "$load" 1 t.k
    expect_silent "and it met no error" cat "$LS_WORK/load.$load.errors"
done
expect "the same rows everywhere" tables_equal "1 2 3" t.k t.parent t.child
expect_same "each cascade has happened" 18 "$(sql 3 "SELECT COUNT(*) FROM t.child")"
expect "without an SST" came_back_by_ist 1 2 3
