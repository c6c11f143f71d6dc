# A foreign key to another index than the primary key conflicts with its parent row, and is applied after it.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 2
expect "a child conflicts with the deletion of its parent, and with no other" \
    timeout 120 "$LS_ROOT/test/cluster/commits/key_pairs.py" "$(node_dir 1)/sock" "$(node_dir 2)/sock" secondary

must sql 1 "CREATE DATABASE t; CREATE TABLE t.p (id INT PRIMARY KEY, n INT, code INT, KEY (n)); ALTER TABLE t.p ADD UNIQUE (code);
    CREATE TABLE t.c (id INT PRIMARY KEY, code INT REFERENCES t.p (code))"
must sql 1 "INSERT INTO t.p SELECT seq, 0, seq FROM t.seq_1_to_20000; INSERT INTO t.c VALUES (1, 20000)"
expect "a child does not overtake the transaction that inserts its parent" tables_equal "1 2" t.p t.c
