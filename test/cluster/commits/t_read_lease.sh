# shellcheck shell=bash
# Leases come with causal reads and go without them, no read is stale, and a stopped holder
# does not stop the writers.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must with_plugin
must cluster_prepare 3
sed -i -E 's/^(wsrep.provider.options *= *"?)/\1read.mode=lease;/' "$(node_dir 2)/my.cnf"
must node_start 1 --wsrep-new-cluster
for i in 2 3; do node_launch "$i"; done
for i in 2 3; do must node_wait "$i"; done
must sql 1 "CREATE DATABASE t; CREATE TABLE t.r (id INT PRIMARY KEY, v INT);
    INSERT INTO t.r VALUES (1, 0)"
# pairs WRITER READER...
pairs() {
    local i sockets=()
    for i; do sockets+=("$(node_dir "$i")/sock"); done
    "$(dirname "$0")/commits/read_pairs.py" 150 "${sockets[@]}"
}
lease_is() { [ "$(status "$1" lockstep_read_lease)" = "$2" ]; }
reads_with_lease() { sql "$1" "SET wsrep_sync_wait=1; SELECT v FROM t.r" >/dev/null && lease_is "$1" ON; }

for i in 1 2 3; do expect "node$i gets a lease when it reads" wait_until 60 reads_with_lease "$i"; done
expect_same "status shows the mode" "auto lease" "$(status 1 lockstep_read_mode) $(status 2 lockstep_read_mode)"
expect "the leader's commits are read at once" pairs 1 2 3
expect "a follower's too" pairs 2 3 1

must wait_until 60 reads_with_lease 3
kill -STOP "$(node_pid 3)"
expect "commits go on without a stopped holder" pairs 2 1
value=$(sql 2 "SELECT v FROM t.r")
# The query waits in the socket, and is the first thing that the server sees when it continues.
sql 3 "SET wsrep_sync_wait=1; SELECT v FROM t.r" >"$LS_WORK/read" 2>&1 &
reader=$!
kill -CONT "$(node_pid 3)"
wait "$reader"
expect "which then reads the last commit, or refuses" grep -qE "^$value\$|^ERROR (1047|1205)" "$LS_WORK/read"
must node_wait 3 60
expect "and gets a lease again" wait_until 60 reads_with_lease 3
expect "a lease ends when the reads do" wait_until 30 lease_is 3 OFF

must wait_until 60 reads_with_lease 1
must node_kill 1
expect "a new leader's commits are read at once" pairs 3 2
