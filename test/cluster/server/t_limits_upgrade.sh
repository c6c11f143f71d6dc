# A statement on accounts can deadlock with an ALTER TABLE of mariadb-upgrade. That fails, and replication goes on.
# shellcheck shell=bash source=test/cluster/lib/streams.sh
. "$(dirname "$0")/lib/streams.sh"
test_begin
must with_plugin
must cluster_start 2

# waiter STATEMENT STATE: prints the id of node1's thread that matches both patterns.
waiter() { sql 1 "SELECT id FROM information_schema.processlist WHERE info LIKE '$1' AND state LIKE '$2'" | grep .; }
waits() { waiter "$@" >/dev/null; }

# The gate holds the applier after it has opened mysql.db, and before it locks it. It would hold mariadb-upgrade too, so a
# session runs that program's statement.
must session_open gate 1
must answers gate "SET wsrep_on = OFF; LOCK TABLES mysql.roles_mapping WRITE"
must sql 2 "CREATE USER newcomer"
must wait_until 20 waits "CREATE USER%" "Waiting%"
sql 1 "SET wsrep_on = OFF, sql_log_bin = OFF; ALTER TABLE mysql.db COMMENT = 'Database privileges'" 2>"$LS_WORK/answer" &
alter=$!
must wait_until 20 waits "ALTER TABLE%" "%metadata lock"
must answers gate "UNLOCK TABLES"
must sql_within 20 1 "SET wsrep_sync_wait = 1; SELECT 1 FROM mysql.servers"
if wait "$alter" && [[ $(sql 1 "SELECT VERSION()") != 10.11.19-* ]]; then
    test_skip "this server does not deadlock"
fi
expect "the ALTER TABLE gives way" grep -q "^ERROR 1213 " "$LS_WORK/answer"
expect "  and the log says what to do" log_says 1 "run mariadb-upgrade --force on this node"
expect "both nodes have the account" counts 1 "1 2" "mysql.user WHERE user = 'newcomer'"
upgrades() { mariadb-upgrade --no-defaults --force --user=root --socket="$(node_dir 1)/sock" >/dev/null; }
expect "mariadb-upgrade --force succeeds" upgrades
expect "the node is Synced" node_wait 1
