# A session that has locked the table holds up only the last step of a build. Commits go on, and KILL ends the statement.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ahead.sh
. "$(dirname "$0")/lib/ahead.sh"
needs_patches "tables that are built ahead"
ahead_begin
must cluster_start 2
AHEAD_ROWS=5000
must ahead_table
must tables_equal "1 2" t.k
log_mark 1 2

must ahead_meets 1 "LOCK TABLES t.m READ" "ALTER TABLE t.m COMMENT 'never', $BY_COPY"
expect "commits go on beside LOCK TABLES on the statement's node" commits_go_on 1 2
expect "  KILL is accepted" sql 1 "KILL QUERY $(ahead_id 1)"
expect "  and ends the statement" ahead_fails "^ERROR 1317"
session_close holder
must is_tidy 1 2

must ahead_meets 2 "LOCK TABLES t.m READ" "ALTER TABLE t.m ADD INDEX wanted (v)"
expect "commits go on beside LOCK TABLES on another node" commits_go_on 1 2
session_close holder
expect "  and the statement succeeds afterwards" ahead_succeeds

# Nothing shows beforehand that the holder will keep its lock.
must ahead_meets 1 "BACKUP LOCK t.m" "ALTER TABLE t.m COMMENT 'copied', $BY_COPY"
expect "an attempt at the last step gives up" wait_until 20 log_adds 1 "has not got the lock on its table"
expect "  and commits go on" commits_go_on 1 2
session_close holder
expect "  until the next one succeeds" ahead_succeeds

must sql 1 "CREATE TABLE t.child (id INT PRIMARY KEY, m INT, FOREIGN KEY (m) REFERENCES t.m (id)); INSERT INTO t.child VALUES (1, NULL)"
must ahead_meets 1 "SET wsrep_on = OFF; BEGIN; DELETE FROM t.child" "ALTER TABLE t.m ADD INDEX of_parent (v, n)"
expect "commits go on beside an unreplicated write to a child" commits_go_on 1 2
session_close holder
expect "  and the statement succeeds afterwards" ahead_succeeds

for word in wanted copied of_parent; do expect "both nodes have '$word'" has $word 1 2; done
expect "  and have built that" all_were_built 1 2
expect "nothing is left" is_tidy 1 2
expect "the rows are equal" rows_alike "1 2"
