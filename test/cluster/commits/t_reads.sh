# What a read sees without wsrep_sync_wait, with it and with wsrep_dirty_reads: on a node that lags, and on one without quorum.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
without_read_wait
test_begin
NODE_OPTIONS="read.mode=quorum;"
must cluster_start 2
must sql 1 "CREATE DATABASE t; CREATE TABLE t.gate (id INT PRIMARY KEY); CREATE TABLE t.r (id INT PRIMARY KEY, v INT);
    INSERT INTO t.r VALUES (1, 0)"
must tables_equal "1 2" t.r
causal_read="SET wsrep_sync_wait=1; SELECT v FROM t.r"

for name in gate reader; do must session_open $name 2; done
expect_silent "node2 is held back" session gate "LOCK TABLES t.gate READ"
must sql 1 "INSERT INTO t.gate VALUES (1); UPDATE t.r SET v = 1"
expect_same "without the wait it shows what it has applied" 0 "$(sql 2 "SELECT v FROM t.r")"
session_send reader "$causal_read"
is_waiting() { [ "$(sql 2 "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE INFO = 'SELECT v FROM t.r'")" = 1 ]; }
expect "a read with wsrep_sync_wait waits" wait_until 20 is_waiting
must session gate "UNLOCK TABLES"
expect_same "and sees the commit" 1 "$(session_answer reader)"

is_stopped() { [ "$(ps -L -o state= -p "$(node_pid "$1")" | sort -u)" = T ]; }
# Each node in turn, so that one of them is the leader.
for i in 1 2; do
    other=$((3 - i))
    must sql "$i" "SET GLOBAL wsrep_provider_options='repl.causal_read_timeout=PT1S'"
    must wait_until 60 eval "sql $i '$causal_read' >/dev/null 2>&1"
    kill -STOP "$(node_pid $other)"
    must wait_until 20 is_stopped $other
    answer=$(sql "$i" "$causal_read" 2>&1)
    kill -CONT "$(node_pid $other)"
    expect "node$i answers no such read without a round trip to a quorum" grep -qE '^ERROR (1205|1047) ' <<<"$answer"
done

for i in 1 2; do must node_wait "$i"; done
node_kill 1
must wait_until 60 not_primary 2
expect "without quorum it is refused" refused 1047 2 "$causal_read"
expect "as is a read without the wait" refused 1047 2 "SELECT v FROM t.r"
expect_same "wsrep_dirty_reads shows the local data" 1 "$(sql 2 "SET wsrep_dirty_reads=ON; SELECT v FROM t.r")"
expect "and allows no write" refused 1047 2 "SET wsrep_dirty_reads=ON; UPDATE t.r SET v = 2"
