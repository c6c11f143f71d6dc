# A long ALTER TABLE stops no writes to other tables, and KILL ends it with no node changed.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ahead.sh
. "$(dirname "$0")/lib/ahead.sh"
ignoring_ddl_errors
needs_patches "tables that are built ahead"
ahead_begin
must cluster_start 3
must ahead_table
log_mark 1 2 3

for change in "ADD INDEX wanted (v)" "COMMENT 'copied', $BY_COPY"; do
    word=$(grep -oE 'wanted|copied' <<<"$change")
    slow 1 2 3
    must ahead_launch 1 "ALTER TABLE t.m $change"
    must takes_writes 1 2 3
    expect "$change: all nodes build" all_build 2 1 3
    expect "  other DDL on the table heeds NOWAIT" refused 1205 2 "ALTER TABLE t.m NOWAIT COMMENT 'late'"
    expect "  and lock_wait_timeout" refused 1205 1 "SET lock_wait_timeout = 1; TRUNCATE t.m"
    must sql 1 "KILL QUERY $(statement_id 1)"
    expect "  KILL ends it" ahead_fails "^ERROR 1317"
    expect "  and leaves nothing" is_tidy 1 2 3
    expect "  no node has changed" lacks "$word" 1 2 3

    fast
    slow 3
    must ahead_launch 2 "ALTER TABLE t.m $change"
    expect "  the origin waits for a slow node" wait_until 60 part_is 1 2 ready
    expect "  while writes go on" takes_writes 1 2 3
    fast
    expect "  and then succeeds" ahead_succeeds
    expect "  on all nodes" has "$word" 1 2 3
done
expect "no node has done the work in the order" all_were_built 1 2 3
expect "the rows are equal" rows_alike "1 2 3"
expect "nothing is left" is_tidy 1 2 3

must sql 2 "SET wsrep_on = OFF, sql_log_bin = OFF; CREATE INDEX early ON t.k (k)"
expect "an index that one node has already is no reason to cancel" sql 1 "CREATE INDEX early ON t.k (k)"
expect "  and the nodes are then equal" defined_alike t.k 1 2 3

# The parent loses the index of a foreign key. A copy of the child then fails at its rename, and InnoDB forgets that key.
must sql 1 "USE t; CREATE TABLE p (k INT PRIMARY KEY); CREATE TABLE c (i INT PRIMARY KEY, k INT, FOREIGN KEY (k) REFERENCES p (k));
    INSERT INTO p VALUES (1); INSERT INTO c VALUES (1, NULL); ALTER TABLE p DROP PRIMARY KEY, ADD id INT AUTO_INCREMENT UNIQUE"
expect "a copy can fail in its last step" refused 1025 1 "ALTER TABLE t.c DROP PRIMARY KEY"
sql 1 "INSERT INTO t.c VALUES (2, 1)" 2>/dev/null
expect "  and leaves the nodes alike" tables_equal "1 2 3" t.c
