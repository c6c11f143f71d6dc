# Only the limits of the client's session end a build, and the client gets the server's own error from the node that meets it first.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ahead.sh
. "$(dirname "$0")/lib/ahead.sh"
ahead_begin
must cluster_start 2
AHEAD_ROWS=600
must ahead_table
must tables_equal "1 2" t.k
log_mark 1 2

# fails_with REGEX CHANGE [SETTING]
fails_with() {
    sql 1 "${3:+SET $3; }ALTER TABLE t.m $2" >"$LS_WORK/ahead.out" 2>&1
    grep -qE -- "^ERROR $1" "$LS_WORK/ahead.out" || { cat "$LS_WORK/ahead.out" && return 1; }
}

slow 2
must sql 2 "SET GLOBAL max_statement_time = 0.5, max_session_mem_used = 262144"
expect "another node's limits do not end a copy" sql 1 "ALTER TABLE t.m COMMENT 'copied', $BY_COPY"
expect "  nor a change in place" sql 1 "ALTER TABLE t.m ADD INDEX wanted (v)"
must sql 2 "SET GLOBAL max_statement_time = 0, max_session_mem_used = DEFAULT"
expect "  and that node has built both" all_were_built 2
expect "the client's limit ends a build" fails_with 1969 "COMMENT 'never', $BY_COPY" "max_statement_time = 0.5"
fast
must is_tidy 1 2
sql 1 "LOCK TABLES t.m READ; DO SLEEP(1.2)" &
holder=$!
is_locked() { sql 1 "SHOW PROCESSLIST" | grep -q "User sleep"; }
must wait_until 10 is_locked
# InnoDB has its own number for a change in place.
expect "  also if it runs out in the first step" fails_with "(1317|1969)" "ADD INDEX never_begun (n)" "max_statement_time = 0.3"
wait "$holder"

must sql 1 "CREATE TABLE t.p (id INT PRIMARY KEY) SELECT id FROM t.m WHERE id < $AHEAD_ROWS"
must tables_equal "1 2" t.p
slow 1
expect "a faster node meets an orphan" fails_with "1452 \(23000\).*Cannot add or update a child row: a foreign key constraint fails \(.*\)$" \
    "ADD CONSTRAINT never FOREIGN KEY (n) REFERENCES t.p (id)"
fast

# These rows are on the other node only, so the origin is ready when it hears of them.
must sql 2 "SET wsrep_on = OFF; INSERT INTO t.m (id, n, s) VALUES (-1, 1, NULL)"
expect "another node meets a duplicate" fails_with "1062 \(23000\).*: Duplicate entry '1' for key 'never'$" "ADD UNIQUE never (n)"
expect "  or a NULL" fails_with "(1138|1265) " "MODIFY s VARCHAR(40) NOT NULL COMMENT 'never'"
must sql 2 "SET wsrep_on = OFF; DELETE FROM t.m WHERE id = -1"

expect "no node has a change that failed" lacks never 1 2
expect "nothing is left" is_tidy 1 2
expect "the rows are equal" rows_alike "1 2"
