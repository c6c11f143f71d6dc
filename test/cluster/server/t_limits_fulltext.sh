# After a crash, MATCH misses a row whose transaction was open while InnoDB wrote its full-text cache to disk. A server without
# replication does so too, and the manual's statement repairs the index.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
NODE_CNF="innodb-flush-log-at-trx-commit=1"
test_begin
must cluster_prepare 1

answers() { sql 1 "DO 0" 2>/dev/null; }
start_plain() { node_launch 1 --wsrep-on=OFF --wsrep-provider=none && wait_until 60 answers; }
counts() { [ "$(sql 1 "SET SESSION TRANSACTION ISOLATION LEVEL READ UNCOMMITTED; $2")" = "$1" ]; }
found() { sql 1 "SELECT COUNT(*) FROM t.f WHERE MATCH (w) AGAINST ('apple')"; }

must start_plain
must sql 1 "CREATE DATABASE t; CREATE TABLE t.f (id INT PRIMARY KEY, w TEXT, FULLTEXT (w)); SET GLOBAL innodb_ft_aux_table = 't/f'"
{
    echo "BEGIN; INSERT INTO t.f VALUES (0, 'apple');"
    wait_until 60 test -e "$LS_WORK/written"
    echo "COMMIT;"
} | client 1 &
writer=$!
must wait_until 30 counts 1 "SELECT COUNT(*) FROM t.f"
# So many words that InnoDB writes the cache of its own accord.
must sql 1 "INSERT INTO t.f SELECT seq, CONCAT('apple ', MD5(seq)) FROM t.seq_1_to_8000"
must wait_until 60 counts 1 "SELECT value > 1 FROM information_schema.INNODB_FT_CONFIG WHERE \`key\` = 'synced_doc_id'"
: >"$LS_WORK/written"
must wait "$writer"
expect_same "before the crash, MATCH finds all rows" 8001 "$(found)"

node_kill 1
must start_plain
expect_same "no row is lost" 8001 "$(sql 1 "SELECT COUNT(*) FROM t.f")"
expect_same "but MATCH misses one" 8000 "$(found)"
must sql 1 "ALTER TABLE t.f FORCE"
expect_same "the rebuild repairs the index" 8001 "$(found)"
