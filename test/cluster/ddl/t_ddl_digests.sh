# shellcheck shell=bash
# A statement that succeeds everywhere and leaves the nodes different is reported, until that is repaired or dismissed.
# shellcheck source=test/cluster/lib/digests.sh
. "$(dirname "$0")/lib/digests.sh"
test_begin
must with_plugin
must cluster_start 3
must health_start 1
must sql 1 "CREATE DATABASE d; CREATE TABLE d.same (id INT PRIMARY KEY AUTO_INCREMENT); CREATE USER a@localhost"
expect_same "equal definitions are not reported" none "$(verdict 1)"

must alone 3 "ALTER DATABASE d COLLATE latin2_bin"
must sql 1 "CREATE TABLE d.t (id INT PRIMARY KEY, word CHAR(9))"
seqno=$(status 1 wsrep_last_committed)
expect "a table that got another collation on one node is" all_show "table d.t on node3"
expect "status is degraded" ctl_exits 1 2 status
expect "  and names object, node and seqno" ctl_said "The definition of table d.t differs on node3 after seqno $seqno"
serves() { health_get 1 "$1" | grep -qF -- "$2"; }
expect "so does the page's data" wait_until 20 serves /health "The definition of table d.t differs on node3 after seqno $seqno"
expect "and a metric" serves /metrics "lockstep_ddl_difference_seqno{member=\"node3\",object=\"table d.t\"} $seqno"
expect "  beside their number" serves /metrics "lockstep_ddl_differences 1"
expect "verify shows how" ctl_exits 1 1 verify d.t
expect "  by the definitions" ctl_said latin2_bin

must alone 3 "ALTER TABLE d.t CONVERT TO CHARACTER SET $(sql 1 "USE d; SELECT CONCAT(@@character_set_database, ' COLLATE ', @@collation_database)")"
expect "a repair on that node ends the report" all_show none
expect "  and verify, run again, withdraws its own finding" ctl_exits 0 1 verify d.t

must alone 2 "GRANT DROP ON d.* TO a@localhost"
must sql 1 "GRANT SELECT ON d.* TO a@localhost"
expect "an account that differs is reported" all_show "account a@localhost on node2"
ctl 1 status >"$LS_WORK/ctl.out"
must ctl_exits 0 1 set "$(grep -o -m 1 'ddl.dismiss=[0-9]*' "$LS_WORK/ctl.out")"
expect "  until it is dismissed, as status says" all_show none
expect "the cluster is healthy then" ctl_exits 0 1 status
must sql 1 "GRANT INSERT ON d.* TO a@localhost"
expect "the next statement on it reports it again" all_show "account a@localhost on node2"
must sql 3 "DROP USER a@localhost"
expect "a replicated repair ends that" all_show none

must sql 1 "CREATE USER $(seq -f "u%060g@localhost" -s , 600)"
expect_same "many objects in one statement" none "$(verdict 1)"
must sql 1 "CREATE DATABASE behind"
lists_all() { exits_with 0 "$(ctl_program)" --defaults-file="$(node_dir 1)/my.cnf" log && ctl_said behind; }
expect "leave a log that can be read" eventually lists_all
