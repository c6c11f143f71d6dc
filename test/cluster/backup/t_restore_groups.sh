# A restore applies small write-sets in groups, unless the backup's node had apply.groups=no. Rows that do not fit are named by their own seqno.
# shellcheck shell=bash source=test/cluster/lib/groups.sh
. "$(dirname "$0")/lib/groups.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
needs_groups
test_begin
must cluster_start 1
must sql 1 "CREATE DATABASE t; CREATE TABLE t.ids (id INT PRIMARY KEY, n INT DEFAULT 0)"

# InnoDB numbers its transactions, and a restore goes on from the backup's number.
transactions() { sql "$1" "SHOW ENGINE INNODB STATUS" | grep -o 'Trx id counter [0-9]*' | cut -d ' ' -f 4; }
# restores_from FROM: a backup, 1,500 transactions from that id on, and their restore. $used gets InnoDB's count of that.
restores_from() {
    must backs_up 0 1
    used=$(transactions 1)
    must client 1 < <(inserts t.ids "$1" $(($1 + 499)) | sed 's/$/ UPDATE t.ids SET n = n + 1 ORDER BY id DESC LIMIT 2;/')
    must sql 1 "CREATE OR REPLACE TABLE t.copy (id INT PRIMARY KEY)"
    must client 1 < <(inserts t.copy 1 500)
    must archive_all 1
    must restores_to 0 2 --to latest
    must node_start 2 --wsrep-new-cluster
    used=$(($(transactions 2) - used))
    expect_same "the restored rows are equal" "$(sql 1 "CHECKSUM TABLE t.ids, t.copy")" "$(sql 2 "CHECKSUM TABLE t.ids, t.copy")"
}
restores_from 1
expect "the restore has formed groups" test "$used" -lt 1000
must sql 1 "SET GLOBAL wsrep_provider_options = 'apply.groups=no'"
restores_from 501
expect "and none with apply.groups=no" test "$used" -gt 1500

must sql 1 "SET GLOBAL wsrep_provider_options = 'apply.groups=yes'"
must backs_up 0 1
must sql 1 "SET wsrep_on = OFF; DELETE FROM t.ids WHERE id = 1000"
must client 1 < <(inserts t.ids 2001 2005 && inserts t.ids 1000 1000)
seqno=$(status 1 wsrep_last_committed)
must client 1 < <(inserts t.ids 2006 2010)
must archive_all 1
expect "rows that do not fit end the restore" restores_to 3 2 --to latest
expect "which names their seqno" ctl_said "the rows of seqno $seqno do not fit the backup"
