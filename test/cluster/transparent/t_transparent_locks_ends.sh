# With cluster.transparent, RELEASE_LOCK() releases its lock also if it gets the error of an aborted transaction, and the lock of a client
# that has disconnected is free about as soon as on a single server. COST=yes prints the times that the manual states.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
NODE_OPTIONS="cluster.transparent=yes"
test_begin
must cluster_start 2
must node_prepare 3
must node_launch 3 --wsrep-on=OFF --wsrep-provider=none
must wait_until 60 sql 3 "CREATE DATABASE t" 2>/dev/null
must sql 1 "CREATE DATABASE t"
for n in 1 3; do must sql $n "CREATE TABLE t.k (id INT PRIMARY KEY, n INT); INSERT INTO t.k VALUES (1, 0)"; done
must tables_equal "1 2" t.k
ends() { timeout 200 /usr/bin/python3 "$LS_ROOT/test/cluster/transparent/lock_ends.py" "$1" "$(node_dir "$2")/sock" "$(node_dir "$3")/sock"; }

if [ -n "${COST:-}" ]; then
    expect "the times in the cluster" ends costs 1 2
    expect "those of a single server" ends costs 3 3
    exit
fi
expect_silent "each kind of release works after an abort" ends aborts 1 2

single=$(ends disconnects 3 3)
for nodes in "1 1" "1 2" "2 1" "2 2"; do
    failures=$(ends disconnects "${nodes% *}" "${nodes#* }")
    expect "nodes $nodes: $failures of 200 tries fail after a disconnect, and $single on a single server" test "$failures" -le $((single + 20))
done
