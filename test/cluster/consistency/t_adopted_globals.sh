# A SET GLOBAL outlasts DDL for which the node's applier has taken the origin's value of that variable.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_prepare 2
must node_start 1 --wsrep-new-cluster
must node_start 2 --innodb-default-row-format=compact --skip-automatic-sp-privileges
must keys_table 1 t.k
must tables_equal "1 2" t.k
shows() { [ "$(sql 2 "SET wsrep_sync_wait = 0; SELECT @@innodb_default_row_format, @@automatic_sp_privileges" | xargs)" = "$1" ]; }

must session_open holder 2
must session holder "BACKUP LOCK t.k"
sql 1 "ALTER TABLE t.k COMMENT 'held'" &
alter=$!
must wait_until 30 shows "dynamic 1"
must sql 2 "SET GLOBAL innodb_default_row_format = redundant"
must session holder "BACKUP UNLOCK"
must wait $alter
expect "the client's value stays, and the other variable has its own again" wait_until 20 shows "redundant 0"
