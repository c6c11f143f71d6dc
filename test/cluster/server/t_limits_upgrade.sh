# A statement on accounts deadlocks with an ALTER TABLE of mariadb-upgrade, until that is killed (docs/reference/server-faults.md).
# shellcheck shell=bash source=test/cluster/streams.sh
. "$(dirname "$0")/streams.sh"
test_begin
must with_plugin
must cluster_start 2

# waiter STATEMENT STATE: prints the id of node1's thread that matches both patterns.
waiter() { sql 1 "SELECT id FROM information_schema.processlist WHERE info LIKE '$1' AND state LIKE '$2'" | grep .; }
waits() { waiter "$@" >/dev/null; }
is_shown() { [[ $(status 1 lockstep_apply_wait) = *"CREATE USER"* ]]; }

# The gate holds the applier after it has opened mysql.db, and before it locks it. It would hold mariadb-upgrade too, so a
# session runs that program's statement.
must session_open gate 1
must answers gate "SET wsrep_on = OFF; LOCK TABLES mysql.roles_mapping WRITE"
must sql 2 "CREATE USER newcomer"
must wait_until 20 waits "CREATE USER%" "Waiting%"
sql 1 "SET wsrep_on = OFF, sql_log_bin = OFF; ALTER TABLE mysql.db COMMENT = 'Database privileges'" 2>/dev/null &
must wait_until 20 waits "ALTER TABLE%" "%metadata lock"
must answers gate "UNLOCK TABLES"
if sql_within 10 1 "SET wsrep_sync_wait = 1; SELECT 1 FROM mysql.servers" && [[ $(sql 1 "SELECT VERSION()") != 10.11.19-* ]]; then
    test_skip "this server does not deadlock"
fi
expect "the applier waits for the ALTER TABLE" waits "CREATE USER%" "%table level lock"
expect "  which waits for the applier" waits "ALTER TABLE%" "%metadata lock"
expect "lockstep_apply_wait shows the statement" wait_until 20 is_shown

must sql 1 "KILL $(waiter "ALTER TABLE%" "%")"
expect "after the KILL, both nodes have the account" wait_until 20 counts 1 "1 2" "mysql.user WHERE user = 'newcomer'"
upgrades() { mariadb-upgrade --no-defaults --force --user=root --socket="$(node_dir 1)/sock" >/dev/null; }
expect "mariadb-upgrade --force succeeds" upgrades
expect "the node is Synced" node_wait 1
