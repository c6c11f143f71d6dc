# Short locks, backups and a change of leader move no writer, and HAProxy closes no session for them.
# shellcheck shell=bash source=test/cluster/lib/keeps_writer.sh
. "$(dirname "$0")/lib/keeps_writer.sh"
test_begin
proxied_cluster
moves=$(writer_moves 2)
must proxied_session app 3306
must proxied_session reader 3307
reads_on=$(session reader "SELECT RIGHT(@@wsrep_node_name, 1)")

nothing_moved() {
    expect_same "$1: the writer has not moved" "$moves" "$(writer_moves 2)"
    expect "and answers" wait_until 3 health_is 1 /writer 200
    expect_same "and its session writes on" node1 "$(session app "INSERT INTO t.k VALUES (UUID()); SELECT @@wsrep_node_name")"
    expect_same "and the reader's reads on" "$reads_on" "$(session reader "SELECT RIGHT(@@wsrep_node_name, 1)")"
}

session_open lock 1
must session lock "FLUSH TABLES WITH READ LOCK"
session_send app "INSERT INTO t.k VALUES ('waits'); SELECT ROW_COUNT()"
must session lock "DO SLEEP(1.2); UNLOCK TABLES"
expect_same "a client waits for a short lock, and gets no error" 1 "$(session_answer app)"
nothing_moved "a short lock"

for i in 1 "$reads_on"; do
    must sql "$i" "BACKUP STAGE START; BACKUP STAGE BLOCK_COMMIT; DO SLEEP(1.2); BACKUP STAGE END"
    must node_wait "$i"
done
nothing_moved "a backup's pause"

other_leads() { shows 2 lockstep_leader 'node[23]'; }
must sql 1 "SET GLOBAL wsrep_desync = ON"
must wait_until 10 other_leads
nothing_moved "a new leader"
must sql 1 "SET GLOBAL wsrep_desync = OFF"

say "  the leader fails"
leader=$(status 1 lockstep_leader | tr -dc 0-9)
node_kill "$leader"
expect_same "the writer's session goes on" node1 "$(session app "INSERT INTO t.k VALUES (UUID()); SELECT @@wsrep_node_name")"
expect_same "and the writer has not moved" "$moves" "$(writer_moves $((5 - leader)))"
