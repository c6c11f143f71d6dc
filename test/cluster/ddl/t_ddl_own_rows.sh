# DDL that fails on rows which are not replicated votes no node out, because its SST would erase their only copy.
# shellcheck source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
ignoring_ddl_errors
other_engines keep
test_begin
must with_plugin
must cluster_start 3
must sql 1 "CREATE DATABASE t"

for engine in MyISAM Aria MEMORY "MyISAM PARTITION BY HASH (a)"; do
    must run 1 "CREATE OR REPLACE TABLE m (a INT, b INT) ENGINE=$engine; INSERT INTO m VALUES (1, NULL), (1, 300)"
    before=$(definition 2 m)
    expect "$engine: a duplicate" refused 1062 1 "CREATE UNIQUE INDEX a ON t.m (a)"
    expect "a value out of range" refused 1264 1 "ALTER TABLE t.m MODIFY b TINYINT, RENAME TO t.renamed"
    expect "a constraint" refused 4025 1 "ALTER TABLE t.m ADD CHECK (a > 1)"
    expect_same "the other nodes have not changed" "$before" "$(definition 2 m)"
done
expect "the cluster is healthy" eventually ctl_exits 0 1 status

must run 2 "SET default_storage_engine = Aria; ALTER TABLE m ADD UNIQUE (a)"
has_mismatch() { ctl_exits 1 2 status && ctl_said "failed on node1 with error 1062"; }
expect "a failure on another node than the client's is reported" eventually has_mismatch
expect_same "and that node stays, with its rows" 2 "$(run 1 "SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM m")"

must run 1 "CREATE TABLE i (id INT PRIMARY KEY, a INT); SET wsrep_on = OFF; INSERT INTO i VALUES (1, 1), (2, 1)"
must run 2 "ALTER TABLE i ADD UNIQUE (a)"
expect "InnoDB rows that differ still lose the vote" cluster_wait_size 2 2 3
