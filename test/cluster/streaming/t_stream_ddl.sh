# shellcheck shell=bash
# DDL aborts an idle streaming transaction that has only read its table, and so on its origin alone. The other nodes must
# not keep its locks until its client comes back.
# shellcheck source=test/cluster/lib/streams.sh
. "$(dirname "$0")/lib/streams.sh"
test_begin
must cluster_start 2
must streams_table
must sql 1 "CREATE TABLE t.read (i INT PRIMARY KEY)"

for node in 1 2; do
    must stream_open "idle$node" 1
    must answers "idle$node" "SELECT * FROM t.read"
    must wait_until 10 has_fragments 3 2
    must sql "$node" "ALTER TABLE t.read ADD COLUMN c$node INT"
    expect "DDL from node$node ends the stream on all nodes" wait_until 10 has_fragments 0 "1 2"
    expect "its rows are free" sql 2 "SET innodb_lock_wait_timeout=2; INSERT INTO t.s (trx, n) VALUES ('idle$node', 1)"
    expect "its client gets a deadlock error" eval "session idle$node COMMIT | grep -q '^ERROR 1213'"
done
streams_are_over "1 2"
