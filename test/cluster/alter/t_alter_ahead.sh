# lockstepctl alter sends a plain statement where its table is built ahead, and its plan is true about who waits. Ctrl-C ends that
# statement, and --cancel any client's. The status shows it, or why a statement blocks the cluster.
# shellcheck shell=bash source=test/cluster/lib/rows.sh
. "$(dirname "$0")/lib/rows.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/lib/ahead.sh
. "$(dirname "$0")/lib/ahead.sh"
ahead_begin
must cluster_start 3
must ahead_table
must health_start 2
log_mark 1 2 3
# plans METHOD True|False ARG...: the second is whether the table is built ahead.
plans() { ctl_exits 0 1 alter "${@:3}" --dry-run --json && ctl_json "(j['method'], j['built_ahead']) == ('$1', $2)"; }
option() { sql 1 "SET GLOBAL wsrep_provider_options = '$1'"; }
writes_table() { sql_within 20 2 "UPDATE t.m SET s = UUID() WHERE id = 1"; }

say "  another client's statement"
slow 3
must ahead_launch 1 "ALTER TABLE t.m COMMENT 'never', $BY_COPY, LOCK=SHARED"
shows_progress() { ctl_exits 0 2 status && ctl_said "^  .*node1 ready" && ctl_said "node3 [0-9]+ rows"; }
expect "status is healthy, and shows each node's progress" eventually shows_progress
expect "  and the statement" ctl_said "^ALTER TABLE on t.m from node1 has been building .* this table wait"
must ctl_exits 0 2 status --json
expect "  also as JSON" ctl_json "j['healthy'] and [len(b['nodes']) for b in j['ddl_builds']] == [3]"
expect_health "so does /health" 2 "last['up'] and last['ddl_builds'][0]['table'] == 't.m'"
expect "a second change is refused" ctl_exits 4 2 alter t.m "ADD INDEX (n)"
expect "  with advice" ctl_said "from node1 is changing it.*--cancel"
must ctl_exits 0 3 alter t.m --cancel --dry-run
must ctl_exits 0 3 alter t.k --cancel
expect "a dry run, or another table's name, cancels nothing" part_is 3 3 building
must ctl_exits 0 3 alter t.m --cancel
expect "--cancel ends it from another node" ahead_fails "^ERROR 1317"
must is_tidy 1 2 3

say "  the command's own"
alter_launch 1 t.m "ADD INDEX never (v)"
must all_build 3
expect "it shows the progress" wait_until 60 alter_says "^Building: .*node3"
expect "the plan says online" alter_says "^Method: online"
expect "  and the table takes writes" writes_table
alter_signal INT
expect "Ctrl-C stops it" alter_ends 130
expect "  with the outcome" ctl_said "The table is unchanged"
expect "  and nothing goes on" is_tidy 1 2 3
fast
expect "a value that does not fit fails it" ctl_exits 1 1 alter t.m "MODIFY s CHAR(2) COMMENT 'never'"
expect "no node has any of these changes" lacks never 1 2 3
expect "a unique key is added online" ctl_exits 0 1 alter t.m "ADD UNIQUE wanted (n)" --method=online --json
expect "  by a plain statement" ctl_json "j['changed'] and j['built_ahead'] and j['not_compared'] == []"
expect "  on all nodes" has wanted 1 2 3

say "  the choice"
widen="MODIFY n BIGINT NOT NULL"
if [[ $(sql 1 "SELECT VERSION()") = 10.* ]]; then
    expect "a copy comes before a statement that stops the table's writers" plans copy False t.m "$widen"
    expect "  which is not online" ctl_exits 4 1 alter t.m "$widen" --method=online
    expect "  but fenced" plans fenced True t.m "$widen" --method=fenced
else
    slow 3
    alter_launch 1 t.m "MODIFY s TEXT" --method=online
    must all_build 3
    expect "this server copies beside writers" writes_table
    fast
    expect "  to the end" alter_ends 0
fi
expect "--method=copy is kept" plans copy False t.m "ADD INDEX (n, id)" --method=copy
expect "random values are not built ahead" plans fenced False t.m "ADD u UUID DEFAULT UUID()" --method=fenced
expect "nor is RAND(), however it is written" plans fenced False t.m "ADD r DOUBLE AS (\`rand\`()), $widen" --method=fenced
must sql 1 "CREATE TABLE t.parts (id INT PRIMARY KEY, n INT) PARTITION BY HASH (id) PARTITIONS 2;
    CREATE TABLE t.\`a-b\` (id INT PRIMARY KEY, n INT) STATS_AUTO_RECALC=0; INSERT INTO t.\`a-b\` SELECT seq, 0 FROM t.seq_1_to_9000"
expect "partitions are built ahead" plans online True t.parts "ADD INDEX (n)"
expect "  but their copy is never online" ctl_exits 4 1 alter t.parts "$widen" --method=online
must option ddl.build_min_size=1G
expect "a small table is not" plans online False t.a-b "ADD INDEX (n)"
must option ddl.build_min_size=200K
expect "  by its file, whatever its statistics say" plans online True t.a-b "ADD INDEX (n)"
must option "ddl.build_min_size=0;ddl.build_ahead=no"
expect "nor any with the option off" plans copy False t.a-b "ADD INDEX (n)"
must option ddl.build_ahead=yes
must sql 1 "CREATE TABLE t.shape (id INT PRIMARY KEY, n INT); INSERT INTO t.shape VALUES (0, 0), (5, 5)"
must ctl_exits 0 1 alter t.shape "MODIFY id INT AUTO_INCREMENT" --method=fenced
expect_same "a zero gets a number, as in plain SQL" "1 5" "$(ask 3 "SELECT id FROM t.shape ORDER BY id")"

must sql 1 "CREATE TABLE t.parent (id INT PRIMARY KEY) SELECT n AS id FROM t.m"
slow 3
alter_launch 1 t.m "ADD FOREIGN KEY (n) REFERENCES parent (id)"
must all_build 3
expect "the plan of a foreign key names the parent" wait_until 10 alter_says "^Method: fenced.* t.m, t.parent may have to wait"
expect "  whose writers wait" refused 1205 3 "SET lock_wait_timeout = 1; INSERT INTO t.parent VALUES (0)"
expect "  and no others" takes_writes 1 2 3
fast
expect "  until it ends" alter_ends 0
expect "no node has done the work in the order" all_were_built 1 2 3
expect "the rows are equal" rows_alike "1 2 3"

say "  a statement that blocks"
slow 1 2 3
sql 1 "ALTER IGNORE TABLE t.m FORCE, $BY_COPY" &
blocker=$!
says_why() { ctl_exits 1 2 status && ctl_said "blocks writes: .*not built ahead because .*it is an ALTER IGNORE"; }
expect "status says why" eventually says_why
fast
expect "  and it ends" wait "$blocker"
