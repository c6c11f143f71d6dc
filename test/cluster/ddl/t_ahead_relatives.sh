# OPTIMIZE TABLE waits for the build of a parent or a child, although its keys name neither. The foreign key stays in force.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ahead.sh
. "$(dirname "$0")/lib/ahead.sh"
ahead_begin
must cluster_start 2
must ahead_table
must sql 1 "USE t; ALTER TABLE m ADD KEY (v); CREATE DATABASE \`t-2\`; CREATE TABLE lone (id INT PRIMARY KEY);
    CREATE TABLE top (id INT PRIMARY KEY); CREATE TABLE sibling (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES top (id));
    ALTER TABLE m ADD top INT INVISIBLE, ADD FOREIGN KEY (top) REFERENCES top (id);
    CREATE TABLE \`t-2\`.child (id INT PRIMARY KEY, m INT, FOREIGN KEY (m) REFERENCES t.m (id) ON DELETE CASCADE);
    INSERT INTO \`t-2\`.child SELECT seq, seq FROM seq_1_to_100"
must tables_equal "1 2" t.k

slow 1 2
must ahead_launch 1 "OPTIMIZE TABLE t.m"
must all_build 1 2
times_out() { sql_within 60 "$1" "SET lock_wait_timeout = 1; $2" 2>&1 | grep -q "Lock wait timeout"; }
expect "the child waits" times_out 1 "OPTIMIZE TABLE \`t-2\`.child"
expect "  also on another node, and beside another table" times_out 2 "OPTIMIZE TABLE t.lone, \`t-2\`.child"
expect "the parent waits" times_out 2 "OPTIMIZE TABLE t.top"
expect "  and its other child" times_out 1 "OPTIMIZE TABLE t.sibling"
expect "an unrelated table does not" eval "sql_within 60 2 'OPTIMIZE TABLE t.lone' | grep -q 'status.OK'"
sql_within 150 2 "OPTIMIZE TABLE \`t-2\`.child" >"$LS_WORK/later.out" &
later=$!
expect "commits go on" commits_go_on 1 2
fast
expect "the build ends" ahead_succeeds
expect "  and then the child's" wait "$later"
expect "  without an error" grep -q "status.OK" "$LS_WORK/later.out"
expect "a delete cascades, and a new child finds its parent" sql 1 "DELETE FROM t.m WHERE id <= 20; INSERT INTO \`t-2\`.child VALUES (1000, 500)"
for i in 1 2; do expect_same "node$i has no orphans" 81 "$(ask "$i" "SELECT COUNT(*) FROM \`t-2\`.child")"; done
expect "nothing is left" is_tidy 1 2
