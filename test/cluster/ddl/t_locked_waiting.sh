# A LOCK TABLES that is still waiting blocks an applier, and the holder of its table waits for that applier. The statement gives way,
# and every transaction commits.
# shellcheck shell=bash source=test/cluster/lib/streams.sh
. "$(dirname "$0")/lib/streams.sh"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t; CREATE TABLE t.a (n INT PRIMARY KEY); CREATE TABLE t.b LIKE t.a; CREATE TABLE t.gate LIKE t.a"
must tables_equal "1 2" t.a t.b
for name in holder locker; do must session_open $name 1; done
must session_open remote 2

waits() { [ "$(sql 1 "SELECT COUNT(*) FROM information_schema.processlist WHERE state LIKE 'Waiting for table metadata%' AND $1")" = 1 ]; }
# blocks STATEMENT: the locker sends it, and waits.
blocks() { session_send locker "$1" && wait_until 30 waits "info = '$1'"; }

n=0
for statement in "LOCK TABLES t.b WRITE" "LOCK TABLES t.a WRITE, t.b WRITE" "FLUSH TABLES t.b FOR EXPORT"; do
    must answers holder "BEGIN; INSERT INTO t.b VALUES ($((++n)))"
    must blocks "$statement"
    must sql 2 "BEGIN; INSERT INTO t.a VALUES ($n); INSERT INTO t.b VALUES (-$n); COMMIT"
    must answers holder COMMIT
    expect "$statement gets 1213 behind a commit" gets_deadlock locker
    expect "it can be repeated" answers locker "$statement; UNLOCK TABLES"
done

# The applier has t.b and waits at the gate. Then it needs t.a, which closes a cycle that the server itself finds.
must answers holder "LOCK TABLES t.gate WRITE"
must sql 2 "BEGIN; INSERT INTO t.b VALUES (5); INSERT INTO t.gate VALUES (5); INSERT INTO t.a VALUES (5); COMMIT"
must wait_until 30 waits "user = 'system user'"
must blocks "LOCK TABLES t.a WRITE, t.b WRITE"
must answers holder "UNLOCK TABLES"
expect "it loses a deadlock with an applier" gets_deadlock locker
must tables_equal "1 2" t.a

must answers remote "$STREAM_ROWS; BEGIN; INSERT INTO t.b VALUES (10)"
must has_fragments 1 1
must blocks "LOCK TABLES t.a WRITE, t.b WRITE"
must answers remote "INSERT INTO t.a VALUES (10); COMMIT"
expect "it gets 1213 between two fragments of another node" gets_deadlock locker
must has_fragments 0 1

must answers holder "BEGIN; SELECT COUNT(*) INTO @n FROM t.b"
must blocks "LOCK TABLES t.b WRITE"
must sql 2 "INSERT INTO t.b VALUES (20)"
must answers holder "DO SLEEP(1); COMMIT"
expect_silent "it succeeds behind a reader that ends" session_answer locker
must answers locker "UNLOCK TABLES"

must answers holder "BEGIN; SELECT COUNT(*) INTO @n FROM t.b"
must blocks "LOCK TABLES t.b WRITE"
must sql 2 "INSERT INTO t.b VALUES (30)"
expect "it gets 1213 behind a reader that stays" gets_deadlock locker
must answers holder COMMIT

must answers locker "LOCK TABLES t.b WRITE; $STREAM_ROWS"
must sql 2 "INSERT INTO t.b VALUES (40)"
session_send locker "INSERT INTO t.b VALUES (41), (42)"
expect "a session that streams under its lock is disconnected" timeout 30 grep -qE '^ERROR (1927|2013|2026) ' <&"${LS_SESSION_OUT[locker]}"
expect "its fragment is gone" wait_until 30 has_fragments 0 "1 2"
expect "both nodes have all other rows" counts 11 "1 2" t.b
expect "the nodes are equal" tables_equal "1 2" t.a t.b
