# The server makes some reads without the wait of wsrep_sync_wait=1. What server-faults.md advises for each makes it see the commit.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE gate (id SERIAL); CREATE TABLE own (id SERIAL); CREATE TABLE r (id INT PRIMARY KEY, v INT);
    INSERT INTO r VALUES (1, 0)"
must tables_equal "1 2" t.r
for name in gate reader; do must session_open $name 2; done
value=0

# hold_back BEFORE: after the reader has run that, node1 commits a new value, which node2 cannot apply yet.
hold_back() {
    must session reader "COMMIT; USE t; SET autocommit = 1, wsrep_sync_wait = 1; SELECT 1 FROM r LIMIT 0; $1"
    must session gate "LOCK TABLES t.gate READ"
    must sql 1 "BEGIN; INSERT INTO t.gate VALUES (); UPDATE t.r SET v = $((value += 1)); COMMIT"
}
is_waiting() {
    [ "$(sql 2 "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE ID = $reader_id AND COMMAND = 'Query' AND TIME_MS > 300")" = 1 ]
}
reader_id=$(session reader "SELECT CONNECTION_ID()")

# sees WHAT STATEMENTS
sees() {
    session_send reader "SET wsrep_sync_wait = 1; $2"
    expect "$1 waits" wait_until 20 is_waiting
    must session gate "UNLOCK TABLES"
    expect_same "  and sees the commit" "$value" "$(session_answer reader)"
}
# misses WHAT STATEMENTS. A session marks the end of its answer with a SELECT, which must not wait.
misses() { expect_same "$1 misses the commit" $((value - 1)) "$(session reader "$2; SET wsrep_sync_wait = 0")"; }

hold_back "SET TRANSACTION ISOLATION LEVEL READ COMMITTED; BEGIN"
misses "a SELECT after BEGIN" "SELECT v FROM r"
sees "a new transaction" "COMMIT; BEGIN; SELECT v FROM r"
