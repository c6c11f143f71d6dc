# shellcheck shell=bash
# With cluster.transparent, the binary log has each reservation of a sequence's values, so an asynchronous replica goes on above them.
# Later rows have the same GTID on all nodes.
# shellcheck source=test/cluster/transparent/sequences.sh
. "$(dirname "$0")/transparent/sequences.sh"
# shellcheck source=test/cluster/lib/binlog.sh
. "$(dirname "$0")/lib/binlog.sh"
NODE_CNF=$BINLOG_CNF
node_options "cluster.transparent=yes"
test_begin
must with_plugin
must cluster_start 3
must keys_table 1 t.k
must follower_start 4 1
must sql 4 "STOP SLAVE; SET GLOBAL replicate_do_table = 't.k,t.s'; START SLAVE"
must in_t 1 "CREATE SEQUENCE s INCREMENT BY 2 CACHE 2"

# case_of NODE WHAT STATEMENTS
case_of() {
    must draws "$1" "$3; INSERT INTO k VALUES ('$2')"
    binlogs_are_right "$2" 1 2 3
}
three="SELECT NEXTVAL(s) FROM seq_1_to_3"
case_of 1 commit "INSERT INTO k SELECT NEXTVAL(s) FROM seq_1_to_3; $three"
case_of 2 rollback "BEGIN; $three; ROLLBACK"
case_of 1 setval "DO SETVAL(s, 100); BEGIN; INSERT INTO k VALUES (SETVAL(s, 200)); COMMIT; $three"
case_of 2 setval-rollback "BEGIN; DO SETVAL(s, 300); ROLLBACK; $three"
pids=()
for i in 1 2 3; do
    in_t $i "SELECT NEXTVAL(s) FROM seq_1_to_100" >"$LS_WORK/values$i" &
    pids+=($!)
done
for pid in "${pids[@]}"; do must wait "$pid"; done
cat "$LS_WORK"/values? >>"$LS_WORK/drawn"
case_of 1 contended "BEGIN; $three; ROLLBACK"

must sql 1 "CREATE SEQUENCE t.logged NOCACHE; FLUSH LOCAL BINARY LOGS"
file=$(sql 1 "SHOW MASTER STATUS" | cut -f 1)
must in_t 1 "DO SETVAL(logged, 50); FLUSH LOCAL BINARY LOGS; ALTER SEQUENCE logged RESTART"
mariadb-binlog --no-defaults --read-from-remote-server --user=root --socket="$(node_dir 1)/sock" "$file" |
    grep -vE 'session.(gtid_|server_id)' >"$LS_WORK/logged.sql"
expect "a client can apply a sequence's logged rows" client 1 <"$LS_WORK/logged.sql"
expect_same "  for all nodes" 51 "$(in_t 2 "SELECT NEXTVAL(logged)")"

expect "a replica follows" wait_until 30 follower_is_equal 4 1
sql 4 "USE t; $three" >>"$LS_WORK/drawn"
expect "and goes on above all values" never_repeated 315
