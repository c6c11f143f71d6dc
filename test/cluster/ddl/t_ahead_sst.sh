# Nodes join, and a backup is taken, while a table is built ahead. A slow replica delays nothing, and the backup restores past the change.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ahead.sh
. "$(dirname "$0")/lib/ahead.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/lib/backup.sh
. "$(dirname "$0")/lib/backup.sh"
# shellcheck source=test/cluster/lib/roles.sh
. "$(dirname "$0")/lib/roles.sh"
AHEAD_ROWS=100000
ahead_begin
must cluster_prepare 3
must set_role 3 replica
must cluster_launch
must ahead_table
must rows_alike "1 2 3"

log_mark 1 2 3
slow 3
expect "a slow replica delays nothing" sql_within 60 1 "ALTER TABLE t.m COMMENT 'first', $BY_COPY"
fast
expect "  and follows" has first 3

must node_stop 3
node_wipe 3
slow 1 2
must ahead_launch 1 "ALTER TABLE t.m COMMENT 'second', $BY_COPY"
must all_build 1 2
node_launch 3 --wsrep-sst-method=rsync --wsrep-sst-donor=node2
expect "an SST by rsync waits" wait_until 60 log_adds 2 "The SST waits for the end of the schema change"
expect "  and its donor takes writes" takes_writes 1 2
fast
expect "  until the statement has succeeded" ahead_succeeds
must node_wait 3 180
expect "  and then brings the new table" has second 1 2 3

must node_stop 3
node_wipe 3
slow 1 2
must ahead_launch 1 "ALTER TABLE t.m ADD INDEX third (v), FORCE"
must all_build 1 2
must sql 2 "SET GLOBAL wsrep_sst_method = mariabackup"
expect "an SST by mariabackup goes on meanwhile" node_start 3 --wsrep-sst-method=mariabackup --wsrep-sst-donor=node2
expect "a backup of the origin too" backs_up 0 1
expect "  before the change" lacks third 1 2 3
fast
expect "the statement succeeds" ahead_succeeds
expect "  on all nodes" has third 1 2 3
expect "  with equal rows" rows_alike "1 2 3"
expect "nothing is left" is_tidy 1 2 3

must archive_all 1
expect "the backup restores" restores_to 0 4 --to latest
must node_start 4 --wsrep-new-cluster
expect "  with the change" defined_alike t.m 1 4
expect "  and the rows" rows_alike "1 4"
