# With cluster.transparent, GET_LOCK() and its relatives give sessions on three nodes the results of a single server: recursion, bad
# arguments, time-outs, KILL, the ends of a connection, deadlocks, triggers, and a counter that only the lock protects.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
NODE_OPTIONS="cluster.transparent=yes"
needs_patches "cluster.transparent"
test_begin
must cluster_start 3
must node_prepare 4
must node_launch 4 --wsrep-on=OFF --wsrep-provider=none
must wait_until 60 sql 4 "CREATE DATABASE t" 2>/dev/null
must sql 1 "CREATE DATABASE t"
for n in 2 3; do must sql $n "SET wsrep_sync_wait = 15; SELECT 1 INTO @synced"; done

# transcript NAME NODE NODE NODE
transcript() {
    timeout 200 /usr/bin/python3 "$LS_ROOT/test/cluster/transparent/named_locks.py" "$(node_dir "$2")/sock" "$(node_dir "$3")/sock" \
        "$(node_dir "$4")/sock" >"$LS_WORK/$1"
}
must transcript single 4 4 4
expect "the single server counts to 300" grep -q 'id = 99 -> ((300,),)' "$LS_WORK/single"
expect_same "  and finds both deadlocks" 2 "$(grep -c 'error 1213' "$LS_WORK/single")"
expect_same "  and has no errors but the intended ones" "1059 1213" "$(grep -o 'error [0-9]*' "$LS_WORK/single" | cut -c 7- | sort -u | xargs)"
expect "the sessions end in the cluster" transcript cluster 1 2 3
expect "  with the same results" diff "$LS_WORK/single" "$LS_WORK/cluster"

before=$(status 1 wsrep_last_committed)
must sql 1 "DO GET_LOCK('cheap', 0), RELEASE_LOCK('cheap')"
expect_same "a lock takes no seqno" "$before" "$(status 1 wsrep_last_committed)"
