# A backup waits for a session that has the backup lock, which can still commit. Only then does it pause the node.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
needs_patches "way to take a backup's lock"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t; CREATE TABLE t.a (id INT PRIMARY KEY); CREATE TABLE t.b LIKE t.a; INSERT INTO t.b VALUES (0)"
runs() { [ "$(sql 2 "SELECT COUNT(*) FROM information_schema.processlist WHERE info LIKE '$1%' AND state LIKE '$2'")" = 1 ]; }
block_ddl() {
    session backup "BACKUP STAGE BLOCK_DDL" &
    block=$!
    must wait_until 30 runs "BACKUP STAGE" "Waiting for backup lock"
}
# is_paused KEY: node 2 applies that row only after the backup's end.
is_paused() {
    sql 1 "INSERT INTO t.b VALUES ($1)" && sleep 0.5 &&
        [ "$(sql 2 "SET wsrep_sync_wait = 0; SELECT COUNT(*) FROM t.b WHERE id = $1")" = 0 ] && session backup "BACKUP STAGE END"
}
must session_open backup 2
must session_open loader 2

must session backup "BACKUP STAGE START; SET lock_wait_timeout = 1"
must session loader "LOCK TABLES t.a WRITE"
expect "the backup's wait ends at its timeout" grep -q "ERROR 1205" <<<"$(session backup "BACKUP STAGE BLOCK_DDL" 2>&1)"
must session loader "INSERT INTO t.a VALUES (1)"
must wait_until 30 node_is_synced 2

must session backup "SET lock_wait_timeout = DEFAULT"
block_ddl
must session loader "INSERT INTO t.a VALUES (2)"
must sql 1 "CREATE TABLE t.meanwhile LIKE t.b"
expect_same "the node replicates while the backup waits" 0 "$(sql 2 "SELECT COUNT(*) FROM t.meanwhile")"
expect "and stays Synced" node_is_synced 2
must session loader "UNLOCK TABLES"
expect "the backup goes on after UNLOCK TABLES" wait "$block"
expect "and has paused the node" is_paused 1

must session backup "BACKUP STAGE START"
must session loader "BEGIN; SELECT id FROM t.a FOR UPDATE" >/dev/null
client 2 -e "CREATE TABLE t.copy (PRIMARY KEY (id)) SELECT id FROM t.a" &
copy=$!
must wait_until 30 runs "CREATE TABLE" "Sending data"
block_ddl
must session loader "ROLLBACK"
expect "CREATE TABLE ... SELECT commits beside the backup" wait "$copy"
expect "which then goes on" wait "$block"
expect "and has paused the node" is_paused 2
expect "the nodes are equal" tables_equal "1 2" t.a t.b t.copy
