# With log_bin, a write-set has the rows that a trigger writes outside InnoDB. A BF abort does not take them back, so the replay must
# not write them again.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
NODE_CNF="log-bin=bin
log-slave-updates"
other_engines keep
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE d; USE d; CREATE TABLE t (id INT PRIMARY KEY); CREATE TABLE r (id INT PRIMARY KEY, n INT);
    CREATE TABLE held (id INT PRIMARY KEY); INSERT INTO r VALUES (1, 0);
    CREATE TABLE keyed (id INT PRIMARY KEY) ENGINE=MyISAM; CREATE TABLE keyless (id INT) ENGINE=Aria TRANSACTIONAL=0;
    CREATE TABLE heap (id INT) ENGINE=MEMORY;
    CREATE TRIGGER a AFTER INSERT ON t FOR EACH ROW INSERT INTO keyed VALUES (NEW.id);
    CREATE TRIGGER b AFTER INSERT ON t FOR EACH ROW INSERT INTO keyless VALUES (0);
    CREATE TRIGGER c AFTER INSERT ON t FOR EACH ROW INSERT INTO heap VALUES (NEW.id);
    INSERT INTO t VALUES (1)"
must tables_equal "1 2" d.t

rows() { sql "$1" "SET wsrep_sync_wait = 1; USE d; $(printf 'SELECT GROUP_CONCAT(id ORDER BY id) FROM %s;' t keyed keyless heap)" | xargs; }
has_sent() { [ "$(status 1 wsrep_replicated)" -gt "$1" ]; }
applier_waits() { [ -n "$(sql 1 "SET wsrep_sync_wait = 0; SELECT 1 FROM information_schema.PROCESSLIST WHERE STATE RLIKE '^Waiting (for table|to execute)'")" ]; }

# An earlier write-set waits for a table until the transaction is certified, and then needs a row that it has locked.
session_open writer 1
session_open holder 1
must is_silent session writer "USE d; BEGIN; SELECT 1 FROM r WHERE id = 1 AND n < 0 LOCK IN SHARE MODE; INSERT INTO t VALUES (2)"
must is_silent session holder "SET wsrep_on = OFF; LOCK TABLES d.held READ"
must sql 2 "USE d; BEGIN; INSERT INTO held VALUES (1); UPDATE r SET n = 1; COMMIT"
must wait_until 20 applier_waits
sent=$(status 1 wsrep_replicated)
session_send writer COMMIT
must wait_until 20 has_sent "$sent"
must is_silent session holder "UNLOCK TABLES"
expect "the commit succeeds" is_silent session_answer writer
expect_same "  by a replay" 1 "$(status 1 wsrep_local_replays)"
expect "the session commits again" is_silent session writer "INSERT INTO t VALUES (3)"
for i in 1 2; do expect_same "node$i has each row once" "1,2,3 1,2,3 0,0,0 1,2,3" "$(rows "$i")"; done
logged() { mariadb-binlog -v "$(node_dir "$1")"/data/bin.?????? | grep -c 'INSERT INTO .d...keyed'; }
expect_same "only the origin's binary log lacks the replay's row" "2 3" "$(logged 1) $(logged 2)"
expect "  and it says so" log_says 1 "A replayed transaction has written its rows to .d."
