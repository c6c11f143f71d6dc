# shellcheck shell=bash
# A server that is out of file descriptors says that, and not that its disk is full.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
need prlimit
must cluster_start 1
must sql 1 "CREATE DATABASE t; CREATE TABLE t.b (id INT PRIMARY KEY, n INT, b LONGBLOB); INSERT INTO t.b VALUES (1, 0, REPEAT('x', 100000))"
session_open s 1
must session s "UPDATE t.b SET n = 1"
pid=$(node_pid 1)
limit_files() { (as_server prlimit --pid "$pid" --nofile="$1:"); }

# One descriptor is left: enough for the next segment, but not for the spare after it.
second_free=$(for fd in $(seq 0 500); do [ -e "/proc/$pid/fd/$fd" ] || echo "$fd"; done | sed -n 2p)
must limit_files "$second_free"
for _ in $(seq 60); do must session s "UPDATE t.b SET n = n + 1"; done
must limit_files 500
expect "the warning names the limit" log_says 1 "cannot reserve a spare segment.*Raise open_files_limit"
expect "and not the disk" eval "! log_says 1 'disk space'"
expect_same "every commit has succeeded" 61 "$(sql 1 "SELECT n FROM t.b")"
