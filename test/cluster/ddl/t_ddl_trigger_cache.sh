# shellcheck shell=bash
# DDL on a trigger leaves the other tables in the table cache, on every node.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
TABLES=${TABLES:-40}
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE d; $(seq -f 'CREATE TABLE d.t%g (id INT PRIMARY KEY);' "$TABLES")"
read_all() { sql "$1" "SET wsrep_sync_wait = 15; $(seq -f 'SELECT * FROM d.t%g;' "$TABLES")"; }
declare -A before
for node in 1 2; do
    must read_all $node
    before[$node]=$(status $node Opened_tables)
done
for n in $(seq 20); do
    must sql 1 "CREATE TRIGGER d.g$n BEFORE INSERT ON d.t1 FOR EACH ROW DO 1"
    for node in 1 2; do must read_all $node; done
done
for node in 1 2; do
    opened=$(($(status $node Opened_tables) - before[$node]))
    expect "node$node has opened $opened tables for 20 triggers" test "$opened" -lt 100
done
