# A node whose applier waits for LOCK TABLES ... READ, as under a plain dump, falls behind by more than the certification
# window. Its clients' writes wait and then succeed. Only a real conflict gets error 1213.
# shellcheck shell=bash source=test/cluster/lib/rows.sh
. "$(dirname "$0")/lib/rows.sh"
test_begin
must cluster_start 3
must keys_table 1 t.k
must sql 1 "CREATE TABLE t.dumped (id INT AUTO_INCREMENT PRIMARY KEY)"
must tables_equal "1 2 3" t.k t.dumped
for name in dump plain ddl loser; do must session_open $name 3; done
for name in plain ddl; do session $name "SET wsrep_retry_autocommit=0"; done
session plain "SET wsrep_sync_wait = 0"

session dump "LOCK TABLES t.dumped READ"
writers=()
for _ in $(seq 8); do
    yes "INSERT INTO t.dumped VALUES ();" | head -n 2200 | client 1 --batch &
    writers+=($!)
done
for pid in "${writers[@]}"; do must wait "$pid"; done
must sql 1 "INSERT INTO t.k VALUES ('contested')"
has_received() { [ "$(status 3 wsrep_local_recv_queue)" -gt 17000 ]; }
must wait_until 60 has_received

session_send plain "INSERT INTO t.k VALUES ('plain')"
session_send ddl "CREATE TABLE t.made (id INT PRIMARY KEY)"
session loser "SET wsrep_sync_wait = 0; BEGIN; INSERT INTO t.k VALUES ('contested')"
session_send loser COMMIT
all_wait() { [ "$(status 3 wsrep_local_send_queue)" = 3 ] || [ "$(status 3 wsrep_local_cert_failures)" -gt 0 ]; }
must wait_until 60 all_wait
expect "the log names the lock's connection" wait_until 60 log_says 3 "has waited for a metadata lock of connection"
expect_same "nothing has failed certification" 0 "$(status 3 wsrep_local_cert_failures)"

session dump "UNLOCK TABLES"
expect_silent "the write succeeds" session_answer plain
expect_silent "so does DDL" session_answer ddl
expect "a real conflict is one" grep -q '^ERROR 1213' <<<"$(session_answer loser)"
expect "no transaction is called too large" eval '! log_says 3 "Split it"'
must node_wait 3
expect "all nodes have the same rows" tables_equal "1 2 3" t.k t.dumped t.made
expect_same "which are those that were acknowledged" $'contested\nplain' "$(sql 2 "SELECT * FROM t.k ORDER BY 1")"
