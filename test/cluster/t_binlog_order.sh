# A binary log beside a storage engine that is told not to write its own log at commit: after kill -9 under many
# writers the server would commit what the binary log has, leave out what lay in between, and take the position of the
# last one, so that nothing brings the rest back (with galera-4 as well). The provider has the engine write.
. "$(dirname "$0")/lib.sh"
test_begin
NODE_CNF="log-bin=bin
log-slave-updates
innodb-flush-log-at-trx-commit=0"
must cluster_start 3
must keys_table 1 t.k
flushes() { sql 2 "SELECT @@innodb_flush_log_at_trx_commit"; }
expect_same "the storage engine writes its log at commit" 1 "$(flushes)"
expect "and the node says so" log_says 2 "innodb_flush_log_at_trx_commit was 0 and is 1 now, because log_bin is on"
must sql 2 "SET GLOBAL innodb_flush_log_at_trx_commit = 2"
expect "also when somebody sets that back" wait_until 10 eval '[ "$(flushes)" = 1 ]'
for round in 1 2 3 4 5; do
    for i in 1 2 3 4 5 6 7 8; do
        load_start "there$round$i" 2 t.k
        load_start "here$round$i" 1 t.k
    done
    must load_grows "there${round}1"
    sleep 1.$round # the engine would write its log once a second by itself: the kill comes at another moment of it each time
    node_kill 2
    for i in 1 2 3 4 5 6 7 8; do
        load_stop "there$round$i"
        load_stop "here$round$i"
    done
    must node_start 2
    expect "kill $round: the same rows everywhere" tables_equal "1 2 3" t.k
done
