# A writer that applies a job of another node more slowly than that node commits it paces the job, and keeps its role and its sessions.
# Once it is not the writer any more, it leaves flow control as any slow node does.
# shellcheck shell=bash source=test/cluster/lib/keeps_writer.sh
. "$(dirname "$0")/lib/keeps_writer.sh"
NODE_OPTIONS="fc.time_limit=PT2S;"
test_begin
proxied_cluster
must client 1 --delimiter=// -e "CREATE TABLE t.job (i INT PRIMARY KEY, n INT)// INSERT INTO t.job VALUES (1, 0)//
    CREATE TRIGGER t.job BEFORE UPDATE ON t.job FOR EACH ROW IF @@GLOBAL.max_error_count = 63 THEN DO SLEEP(0.025); END IF"
must hold 1
moves=$(writer_moves 2)
must proxied_session app 3306
writes_on() { [ "$(session app "INSERT INTO t.k VALUES (UUID()); SELECT @@wsrep_node_name")" = node1 ]; }
job_has() { [ "$(sql 2 "SELECT n FROM t.job")" -ge "$1" ]; }
writes_until() { until job_has "$1"; do writes_on || return 1; done; }

client 2 --delimiter=// -e "WHILE @@GLOBAL.max_error_count = 64 DO UPDATE t.job SET n = n + 1; END WHILE" &
job=$!
expect "the session writes on" writes_until 800
expect_same "the writer has not moved" "$moves" "$(writer_moves 2)"
expect "it has triggered flow control" [ "$(status 1 wsrep_flow_control_sent)" -gt 0 ]
expect "and has stayed Synced" eval '! log_says 1 "cannot keep up"'

must make_writer 2
expect "without the role it paces the job no longer" wait_until 60 log_says 1 "cannot keep up: it applies too slowly"
must release 1
must sql 2 "SET GLOBAL max_error_count = 65"
wait $job
must node_wait 1
expect "the nodes are equal" tables_equal "1 2 3" t.job t.k
