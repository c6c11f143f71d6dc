# A client of a paused or lagging node keeps no named lock from the other nodes, and gets it when its node has caught up.
# shellcheck shell=bash source=test/cluster/transparent/named_locks.sh
. "$(dirname "$0")/transparent/named_locks.sh"
NODE_OPTIONS="cluster.transparent=yes"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t; CREATE TABLE t.gate (id SERIAL)"
does() { is_silent session "$1" "$2"; }
gets() { [ "$(session one "SELECT GET_LOCK('cron', $1)")" = 1 ]; }
must session_open one 1
must session_open gate 2

round=0
for fault in "FLUSH TABLES WITH READ LOCK" "LOCK TABLES t.gate READ"; do
    round=$((round + 1))
    must tables_equal "1 2" t.gate
    must gets 10
    must waits "early$round" 2 cron
    must does gate "$fault"
    must does one "INSERT INTO t.gate VALUES (); DO RELEASE_LOCK('cron')"
    expect "$fault: a session that waited before gives way" gets 6
    must does one "DO RELEASE_LOCK('cron')"
    must session_open "late$round" 2
    session_send "late$round" "SELECT GET_LOCK('cron', 0) AS late"
    must wait_until 20 is_in_state 2 "User lock" "AS late"
    expect_same "  a later one does not ask" NULL "$(sql 1 "SELECT IS_USED_LOCK('cron')")"
    expect "  so the lock is free at once" gets 0
    must does gate "UNLOCK TABLES"
    expect_same "  after the fault, a call without a time-out finds it held" 0 "$(session_answer "late$round")"
    must does one "DO RELEASE_LOCK('cron')"
    expect_same "  and the waiter gets it, with the holder's rows" "1 $round" \
        "$(session_answer "early$round") $(session "early$round" "SELECT COUNT(*) FROM t.gate; DO RELEASE_LOCK('cron')")"
done

must tables_equal "1 2" t.gate
must gets 10
must does gate "LOCK TABLES t.gate READ"
must does one "INSERT INTO t.gate VALUES ()"
expect_same "on a lagging node, a time-out ends the wait for a holder" "0 0" "$(sql 2 "SELECT GET_LOCK('cron', 0), GET_LOCK('cron', 1)" | xargs)"
must does one "DO RELEASE_LOCK('cron')"
must sql 2 "SET GLOBAL wsrep_provider_options = 'repl.causal_read_timeout=PT1S'"
expect "  and a free lock that it cannot use gives an error" refused 1205 2 "SELECT GET_LOCK('cron', 0)"
must does gate "UNLOCK TABLES"
must sql 2 "SET GLOBAL wsrep_provider_options = 'repl.causal_read_timeout=PT30S'"
