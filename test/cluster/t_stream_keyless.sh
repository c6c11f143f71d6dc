# Two streams on a table without a key hang the other nodes' appliers, which is the server's fault. Those nodes report it, and the
# manual's remedy brings them back with both commits.
# shellcheck shell=bash source=test/cluster/streams.sh
. "$(dirname "$0")/streams.sh"
test_begin
must with_plugin
must cluster_start 3
must sql 1 "CREATE DATABASE t; CREATE TABLE t.keyless (n INT)"
for n in 1 2; do
    must session_open s$n 1
    must answers s$n "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED; SET wsrep_trx_fragment_unit = 'rows', wsrep_trx_fragment_size = 1;
        SET innodb_snapshot_isolation = 0; BEGIN; INSERT INTO t.keyless VALUES ($n)"
done
must answers s2 "UPDATE t.keyless SET n = 3 WHERE n = 2"
for n in 1 2; do
    must answers s$n COMMIT
    session_close s$n
done
for i in 2 3; do
    expect "node$i reports the stall" wait_until 60 log_says $i "is stalled, and fails health checks.*UPDATE on t.keyless"
done
for i in 2 3; do
    node_kill $i
    must node_wipe $i
    must node_start $i --wsrep-sst-donor=node1
done
expect "the table gets a key" sql 2 "ALTER TABLE t.keyless ADD PRIMARY KEY (n)"
expect "all nodes have both commits" counts 2 "1 2 3" "t.keyless WHERE n IN (1, 3)"
