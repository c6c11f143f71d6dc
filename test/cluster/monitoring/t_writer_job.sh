# The writer stays for a job that locks tables through the proxy, and for a large transaction of another node.
# shellcheck shell=bash source=test/cluster/lib/keeps_writer.sh
. "$(dirname "$0")/lib/keeps_writer.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
test_begin
proxied_cluster
moves=$(writer_moves 2)
must proxied_session app 3306
must proxied_session job 3306

# waits_for TEXT COMMAND...: the application's next write waits for 5 s, until the command ends the cause.
waits_for() {
    session_send app "INSERT INTO t.l VALUES (UUID()); SELECT @@wsrep_node_name"
    must wait_until 20 shows 1 lockstep_commit_wait 'waited ([5-9]|[0-9]{2}) s'
    expect "$1: the writer answers" wait_until 3 health_is 1 /writer 200
    expect "and it ends well" "${@:2}"
    expect_same "and so does the write that has waited" node1 "$(session_answer app)"
    expect_same "and the writer has not moved" "$moves" "$(writer_moves 2)"
}
unlock() { [ "$(session job "UNLOCK TABLES; SELECT 'done'")" = "done" ]; }

must session job "LOCK TABLES t.l READ"
waits_for "LOCK TABLES" unlock

must session job "FLUSH TABLES WITH READ LOCK"
must commits 2 100
waits_for "a global lock beside another node's writes" unlock

must sql 2 "INSERT INTO t.big SELECT seq, 0, REPEAT('x', 200) FROM t.seq_1001_to_8000"
must tables_equal "1 2 3" t.big
must hold 1 3
must sql 2 "UPDATE t.big SET n = n + 1"
must wait_until 20 health_is 3 /replica 503
expect "nodes that apply a large transaction are no fault" ctl_exits 0 2 status
expect "but status names it" ctl_said "applies a large transaction"
waits_for "a large transaction" release 1 3
expect "all nodes have the same rows" tables_equal "1 2 3" t.k t.l t.big
