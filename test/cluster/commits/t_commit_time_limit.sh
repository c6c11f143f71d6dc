# shellcheck shell=bash
# A client's max_statement_time that runs out while its COMMIT waits for the binary log aborts no server.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
NODE_CNF="log-bin=bin
sync-binlog=1"
test_begin
must cluster_start 1
must sql 1 "CREATE DATABASE t; CREATE TABLE t.k (id SERIAL)"

# The limits of the clients differ, so that some run out at each step of a commit.
clients=()
for limit in 0.0002 0.0004 0.0007 0.001 0.0015 0.002 0.003 0.005; do
    yes "BEGIN; INSERT INTO t.k VALUES (); SET STATEMENT max_statement_time = $limit FOR COMMIT;" | head -n 300 |
        client 1 --force 2>"$LS_WORK/errors.$limit" &
    clients+=($!)
done
wait "${clients[@]}"
expect "the server still runs" node_is_synced 1
errors=$(cat "$LS_WORK"/errors.* | grep -c '^ERROR ')
expect_same "each commit without an error has its row, and no other" $((2400 - errors)) "$(sql 1 "SELECT COUNT(*) FROM t.k")"
