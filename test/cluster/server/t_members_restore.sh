# shellcheck shell=bash
# A restore ends with the cause before a statement that its server cannot apply, and both ways that it advises work.
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/server/lacking.sh
. "$(dirname "$0")/server/lacking.sh"
. "$(dirname "$0")/lib/backup.sh"
node_options "cluster.transparent=yes"
test_begin
must lacking_server _ZTV23Sql_cmd_create_sequence
must cluster_start 1
must keys_table 1 t.k
must backs_up 0 1
must sql 1 "INSERT INTO t.k VALUES ('before')"
before=$(status 1 wsrep_last_committed)
must sql 1 "CREATE SEQUENCE t.s; INSERT INTO t.k VALUES ('after')"
must archive_all 1

expect "the restore fails" lacking restores_to 3 2 --to latest
expect "  and says why" ctl_said "seqno $((before + 1)): its server lacks a patch, and cannot .*apply a CREATE SEQUENCE"
expect "it reaches the seqno before" lacking restores_to 0 2 --before $((before + 1))
must restores_to 0 2 --to latest
must node_start 2 --wsrep-new-cluster
expect_same "the stock server restores all" "2 1" "$(sql 2 "SELECT COUNT(*) FROM t.k; SELECT NEXTVAL(t.s)" | xargs)"
