# The server releases the locks of a stream that fails inside a trigger while its tables are still open. DDL that starts at that moment
# would wait for ever. With patches it ends.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
NODE_CNF="thread-cache-size=0" # a cached thread would keep the error that the trigger has handled
test_begin
[ "${PATCHES:-}" != no ] || test_skip "a node without patches does not stream"
must cluster_start 1
must client 1 <<'SQL'
CREATE DATABASE t;
CREATE TABLE t.m (i INT PRIMARY KEY, v INT) SELECT 1 AS i;
CREATE TABLE t.audit (id SERIAL, v LONGTEXT);
DELIMITER //
CREATE TRIGGER t.fails AFTER UPDATE ON t.m FOR EACH ROW BEGIN
    DECLARE CONTINUE HANDLER FOR SQLEXCEPTION SET @slept = SLEEP(8);
    INSERT INTO t.audit (v) VALUES (REPEAT('x', 100000));
END//
SET GLOBAL wsrep_max_ws_size = 20000//
SQL
shows() { sql 1 "SET wsrep_sync_wait = 0; SHOW PROCESSLIST" | grep -q "$1"; }

sql 1 "SET wsrep_retry_autocommit = 0, wsrep_trx_fragment_unit = 'rows', wsrep_trx_fragment_size = 1; UPDATE t.m SET v = 2" 2>/dev/null &
stream=$!
must wait_until 30 shows "SET @slept"
sql_within 60 1 "CREATE INDEX v ON t.m (v)" &
change=$!
wait "$stream"
expect "the statement ends" wait "$change"
