# A write that is rolled back beside the copy of a partitioned table stays on no node. MariaDB 11.8 would copy the table online.
# shellcheck shell=bash source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
[ "${PATCHES:-}" != no ] || test_skip "a node without patches cannot keep the writers out"
test_begin
must with_plugin
must cluster_start 2
must sql 1 "CREATE DATABASE t"
on_both() { [ "$(run 1 "$1")" = "$2" ] && [ "$(run 2 "SET wsrep_sync_wait = 15; $1")" = "$2" ]; }

must run 1 "CREATE TABLE parts (id INT PRIMARY KEY, v INT) PARTITION BY HASH (id) PARTITIONS 2; INSERT INTO parts SELECT seq, 0 FROM seq_1_to_30000"
must run 1 "CREATE TRIGGER fences BEFORE DELETE ON parts FOR EACH ROW DO 0"
number=0
# rolls_back_beside COMMAND...: on both nodes, until the command has ended on both.
rolls_back_beside() {
    local alter i
    "$@" && run 2 "SET wsrep_sync_wait = 15; DO (SELECT 1 FROM parts LIMIT 1)" &
    alter=$!
    while kill -0 "$alter" 2>/dev/null; do
        for i in 1 2; do run "$i" "SET wsrep_sync_wait = 0; BEGIN; INSERT INTO parts (id) VALUES ($((--number))); ROLLBACK" 2>/dev/null; done
    done
    wait "$alter"
}
must rolls_back_beside ctl_exits 0 1 alter t.parts "MODIFY v DECIMAL(9)" --method=fenced
expect "lockstepctl alter keeps no row that was rolled back" on_both "SELECT COUNT(*) FROM parts" 30000
for change in "ALTER TABLE parts MODIFY v BIGINT" "CREATE INDEX v ON parts (v) ALGORITHM=COPY" "ALTER TABLE parts REMOVE PARTITIONING"; do
    must rolls_back_beside run 1 "$change"
    expect "nor does $change" on_both "SELECT COUNT(*) FROM parts" 30000
done
