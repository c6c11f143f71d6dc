# With server.patches=no, a session that holds LOCK TABLES gets an error where it would wait for a write-set that needs its locks.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
node_options "server.patches=no"
NODE_CNF="thread-handling=pool-of-threads"
must cluster_start 2
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE a (id INT PRIMARY KEY); CREATE TABLE b LIKE a; CREATE TABLE free LIKE a"
rows() { sql "$1" "SET wsrep_sync_wait = 1; SELECT GROUP_CONCAT(id ORDER BY id) FROM t.$2"; }
both_have() { [ "$(rows 1 "$1") $(rows 2 "$1")" = "$2 $2" ]; }
is_blocked() { [ "$(sql 2 "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE STATE RLIKE 'metadata lock|in isolation'")" -gt 0 ]; }
gets() { [[ $(session holder "$2") = *"ERROR "$1* ]]; }
# blocks LOCKS STATEMENT: node1's statement waits on node2 for these locks.
blocks() { rows 2 a >/dev/null && is_silent session holder "LOCK TABLES $1" && sql 1 "$2" && wait_until 30 is_blocked; }
unlock() { is_silent session holder "UNLOCK TABLES"; }
must session_open holder 2

must blocks "t.a WRITE" "INSERT INTO t.a VALUES (1)"
must gets 1213 "INSERT INTO t.a VALUES (2)"
expect "a write of the same row loses too" gets 1213 "INSERT INTO t.a VALUES (1)"
expect "DDL fails, and names the way out" gets "1180*withdrawn*UNLOCK TABLES" "TRUNCATE t.a"
expect "the session keeps its locks" gets 1100 "SELECT * FROM t.b"
must unlock
expect "the other node's write then arrives alone" both_have a 1

must blocks "t.a WRITE, t.b READ" "ALTER TABLE t.b COMMENT 'changed'"
expect "a table that is only read counts too" gets 1213 "INSERT INTO t.a VALUES (2)"
must is_silent session holder "SET autocommit = 0; INSERT INTO t.a VALUES (3)"
expect "  also for the commit in UNLOCK TABLES" gets 1213 "UNLOCK TABLES"
must is_silent session holder "SET autocommit = 1"
expect "  after which the DDL ends" both_have a 1

must is_silent session holder "LOCK TABLES t.b WRITE; LOCK TABLES t.a WRITE"
must session_open gate 2
must is_silent session gate "LOCK TABLES t.b READ"
must sql 1 "INSERT INTO t.b VALUES (1); INSERT INTO t.free VALUES (1)"
must wait_until 30 is_blocked
has_sent() { [ "$(status 2 wsrep_replicated)" -gt "$1" ]; }
sent=$(status 2 wsrep_replicated)
session_send holder "INSERT INTO t.a VALUES (2)"
must wait_until 30 has_sent "$sent"
session_close gate
expect "a write waits for one that needs none of its present locks" is_silent session_answer holder
expect "a dump's statements pass" is_silent session holder "ALTER TABLE t.a DISABLE KEYS; INSERT INTO t.a VALUES (3); ALTER TABLE t.a ENABLE KEYS"
session_close holder
expect "  and reach both nodes" both_have a 1,2,3

# ---- the server locks across foreign keys ----
must sql 1 "USE t; CREATE TABLE top (id INT PRIMARY KEY); INSERT INTO top VALUES (1), (2), (3);
    CREATE TABLE middle (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES top (id) ON DELETE CASCADE); INSERT INTO middle VALUES (3);
    CREATE TABLE bottom (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES middle (id) ON DELETE CASCADE)"
must session_open holder 2
must blocks "t.bottom WRITE, t.a WRITE" "DELETE FROM t.top WHERE id = 1"
expect "a write loses against one to an ancestor" gets 1213 "INSERT INTO t.a VALUES (4)"
must unlock
expect "  which then arrives" both_have top 2,3

# ---- CREATE TABLE ... SELECT is not replayed, because that would log its GTID twice ----
must session_open gate 2
must is_silent session gate "LOCK TABLES t.b READ"
must sql 1 "BEGIN; INSERT INTO t.b VALUES (2); DELETE FROM t.free; COMMIT"
must wait_until 30 is_blocked
sent=$(status 2 wsrep_replicated)
session_send holder "CREATE TABLE t.copy (PRIMARY KEY (id)) SELECT id FROM t.free"
must wait_until 30 has_sent "$sent"
session_close gate
has_lost() { [[ $(session_answer holder) = *"ERROR 1213"* ]]; }
expect "it loses against an earlier write to its source" has_lost
expect_same "  without a replay" 0 "$(status 2 wsrep_local_replays)"
expect "  and can be repeated" is_silent session holder "CREATE TABLE t.copy (PRIMARY KEY (id)) SELECT id FROM t.top"
expect "  on all nodes" both_have copy 2,3
