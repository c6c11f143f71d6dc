# shellcheck shell=bash
# Inserts of all kinds with generated ids on three nodes lose no row and get no error but 1213, with cluster.transparent on, and
# while it is turned on and off. COST=yes prints the errors for 1,000 statements that the manual states.
# shellcheck source=test/cluster/lib/transparent.sh
. "$(dirname "$0")/lib/transparent.sh"
node_options "cluster.transparent=yes"
test_begin
must with_plugin
must cluster_start 3
sockets=("$(node_dir 1)/sock" "$(node_dir 2)/sock" "$(node_dir 3)/sock")
inserts() { "$LS_ROOT/test/cluster/transparent/insert_ids.py" "$@"; }

if [ -n "${COST:-}" ]; then
    for kind in 1 1t 10t; do
        expect "$kind, three clients on one node" inserts 5 3 $kind "${sockets[0]}"
        expect "$kind, a client on each node" inserts 5 1 $kind "${sockets[@]}"
    done
    exit
fi

expect "the clients of one node lose nothing" inserts 3 4 all "${sockets[0]}" >"$LS_WORK/alone"
expect "  and never conflict" grep " 0 with error 1213" "$LS_WORK/alone"
expect "nor do those of three nodes lose anything" inserts 8 2 all "${sockets[@]}"

must keys_table 1 t.k
for i in 1 2 3; do load_start "w$i" $i t.k; done
changes=0
while [ $changes -lt 6 ]; do
    inserts 15 2 all "${sockets[@]}" &
    load=$!
    while pid_alive $load; do
        must transparent_set no $((changes % 3 + 1)) 1 2 3
        must transparent_set yes $(((changes + 1) % 3 + 1)) 1 2 3
        changes=$((changes + 2))
    done
    expect "nor while the switch changes, by now $changes times" wait $load
done
for i in 1 2 3; do load_stop "w$i"; done
expect "other writers get no error but 1213" only_conflicts w1 w2 w3
for i in 1 2 3; do expect "  and lose nothing" nothing_lost "w$i" $((i % 3 + 1)) t.k; done
expect "the nodes are equal" tables_equal "1 2 3" t.k d.plain d.parts d.pairs
