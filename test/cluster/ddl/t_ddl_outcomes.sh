# shellcheck shell=bash
# No fault: whatever a statement has done before it failed, the nodes are equal, or say that they may not be.
# shellcheck source=test/cluster/lib/streams.sh
. "$(dirname "$0")/lib/streams.sh"
. "$(dirname "$0")/lib/ctl.sh"
ignoring_ddl_errors
other_engines keep
test_begin
must with_plugin
must cluster_start 3
must streams_table
must sql 1 "CREATE DATABASE ids; CREATE SEQUENCE ids.s INCREMENT BY 0; CREATE USER u@localhost$IDENTIFIED; CREATE ROLE boss;
    GRANT ALL ON t.* TO u@localhost; CREATE TABLE t.t (id INT PRIMARY KEY); INSERT INTO t.t VALUES (1), (2), (3);
    CREATE TABLE t.numbered (id INT PRIMARY KEY DEFAULT NEXTVAL(ids.s))"

current() { sql "$1" "SET wsrep_sync_wait = 15; $2" 2>&1; }
everywhere() { for node in 1 2 3; do current $node "$1"; done | paste -sd ' '; }
count_of() { everywhere "SELECT COUNT(*) FROM $1"; }
denied() { grep -q "^ERROR $1 " <<<"$(client 1 --user=u -e "$2" t 2>&1)"; }
columns="information_schema.columns WHERE table_schema = 't'"

must stream_open open 2
expect "an ALTER is refused after it has locked a stream's table" denied 1142 \
    "ALTER TABLE s ADD x INT DEFAULT NEXTVAL(ids.s), ALGORITHM=COPY"
expect "  the stream cannot commit" grep -q "^ERROR 1213" <<<"$(session open COMMIT)"
expect "  and is on no node" has_rows open 0 "1 2 3"
expect_same "  nor is the column" "0 0 0" "$(count_of "$columns AND column_name = 'x'")"
session_close open
must stream_open other 2
expect "a refusal on another table" denied 1142 "ALTER TABLE numbered ADD x INT, ALGORITHM=COPY"
expect "  leaves a stream alone" answers other COMMIT
expect "  which is on all nodes" has_rows other 3 "1 2 3"
expect_same "  and changes no node" "0 0 0" "$(count_of "$columns AND column_name = 'x'")"
session_close other
streams_are_over "1 2 3"

expect "CREATE OR REPLACE is refused after it has dropped the table" denied 1142 \
    "CREATE OR REPLACE TABLE t (id INT DEFAULT NEXTVAL(ids.s))"
expect_same "  on all nodes" "0 0 0" "$(count_of "$columns AND table_name = 't'")"
expect "an account cannot grant itself a role" denied 1698 "GRANT boss TO u@localhost"
expect_same "  on any node" "0 0 0" "$(count_of "mysql.roles_mapping WHERE user = 'u'")"

must sql 1 "CREATE TABLE t.recreated (id INT PRIMARY KEY DEFAULT NEXTVAL(ids.s)); INSERT INTO t.recreated VALUES (1);
    ALTER TABLE t.recreated ENGINE=MyISAM"
expect "TRUNCATE of a MyISAM table is denied its sequence" denied 1142 "TRUNCATE recreated"
expect_same "  and empties no node" "1 1 1" "$(count_of t.recreated)"

# The account has no privilege on the other table. The server checks some of these only after it has replicated them.
must sql 1 "CREATE TABLE ids.secret (id INT PRIMARY KEY); CREATE TABLE t.own (id INT PRIMARY KEY);
    CREATE TABLE t.merged (id INT PRIMARY KEY) ENGINE=MERGE; CREATE TABLE t.parts (id INT PRIMARY KEY)
    PARTITION BY RANGE (id) (PARTITION p0 VALUES LESS THAN (0), PARTITION p1 VALUES LESS THAN (1))"
definitions="SHOW TABLES FROM ids; SHOW TABLES FROM t; SHOW CREATE TABLE t.own; SHOW CREATE TABLE t.parts; SHOW CREATE TABLE t.merged"
before=$(everywhere "$definitions")
for statement in "ALTER TABLE own RENAME ids.moved" \
    "ALTER TABLE own RENAME COLUMN id TO n, RENAME TO ids.moved" \
    "EXECUTE IMMEDIATE CONCAT('ALTER TABLE own RE', 'NAME ids.moved')" \
    "ALTER TABLE own ADD FOREIGN KEY (id) REFERENCES ids.secret (id)" \
    "ALTER TABLE own ADD n INT REFERENCES ids.secret (id)" \
    "ALTER TABLE parts CONVERT PARTITION p0 TO TABLE ids.converted" \
    "ALTER TABLE parts CONVERT TABLE ids.secret TO PARTITION p2 VALUES LESS THAN (9)" \
    "ALTER TABLE parts EXCHANGE PARTITION p0 WITH TABLE ids.secret" \
    "ALTER TABLE merged UNION = (ids.secret)" \
    "CREATE TABLE child (id INT PRIMARY KEY REFERENCES ids.secret (id))" \
    "RENAME TABLE own TO ids.moved"; do
    expect "$statement is denied" denied 1142 "$statement"
    expect_same "  and changes no node" "$before" "$(everywhere "$definitions")"
done
expect "within the account's database they succeed" client 1 --user=u t -e "ALTER TABLE parts CONVERT PARTITION p0 TO TABLE part;
    ALTER TABLE part ADD FOREIGN KEY (id) REFERENCES own (id); ALTER TABLE part RENAME child"
expect_same "  on all nodes" "1 1 1" "$(count_of "information_schema.referential_constraints WHERE table_name = 'child'")"

must sql 1 "SET time_zone = '+05:00'; CREATE TABLE t.z (id INT PRIMARY KEY, at TIMESTAMP DEFAULT '2000-01-01 05:00:00');
    SET time_zone = DEFAULT; ALTER TABLE t.z ADD since TIMESTAMP DEFAULT '2000-01-01 00:00:00'"
defaults="SET time_zone = '+00:00'; SELECT column_default FROM $columns AND table_name = 'z' ORDER BY column_name"
expect_same "appliers use the session's time zone" "$(current 1 "$defaults")" "$(current 2 "$defaults")"

# A client that turns to another node at once, without wsrep_sync_wait.
session_open here 1
session_open there 2
must answers there "SET wsrep_sync_wait = 0"
missed=0
for n in $(seq 10); do
    must answers here "CREATE VIEW t.v$n AS SELECT 1"
    [ "$(session there "SELECT * FROM t.v$n")" = 1 ] || missed=$((missed + 1))
done
expect_same "a view is on the other nodes when its client has the answer" 0 "$missed"
# The origin is held up before it begins; the other nodes do not wait for it.
must sql 1 "CREATE TABLE t.gate (id INT PRIMARY KEY); CREATE TABLE t.full (id INT PRIMARY KEY); INSERT INTO t.full VALUES (1)"
must tables_equal "2 3" t.full
session_open blocker 1
must answers blocker "LOCK TABLES t.gate READ"
must sql 2 "INSERT INTO t.gate VALUES (1)"
received=$(status 2 wsrep_received)
sql 1 "CREATE TABLE t.early (id INT PRIMARY KEY)" &
create=$!
sql 1 "TRUNCATE t.full" &
truncate=$!
sql 1 "CREATE VIEW t.late AS SELECT 1" &
view=$!
# A causal read would wait for as long as the nodes do. Format 3 makes them wait 5 s for each statement.
is_empty() { [ "$(sql "$1" "SET wsrep_sync_wait = 0; SELECT COUNT(*) FROM $2" 2>&1)" = 0 ]; }
has_statements() { [ "$(status 2 wsrep_received)" -ge $((received + 2)) ]; }
must wait_until 30 has_statements
sql 2 "INSERT INTO t.z (id) VALUES (1)" &
insert=$!
wait_until 4 is_empty 2 t.early &
created=$!
wait_until 4 is_empty 3 t.full &
truncated=$!
expect "the other nodes commit while the origin of DDL is stalled" wait_until 4 eval "! pid_alive $insert"
expect "ordinary DDL starts there at once" wait "$created"
expect "  a TRUNCATE too" wait "$truncated"
expect "  so a former key can be inserted" sql 2 "INSERT INTO t.full VALUES (1)"
must answers blocker "UNLOCK TABLES"
expect "  that commit has succeeded" wait "$insert"
for pid in $create $truncate $view; do expect "  the origin's statement ends" wait "$pid"; done
expect_same "  also the one that had to wait for its origin" "1 1 1" "$(count_of t.late)"

mismatches() { status "$1" lockstep_ddl_mismatches; }
shows() { [ "$(mismatches "$1")" = "$2" ]; }
expect "a statement that fails everywhere" refused 1050 1 "CREATE TABLE t.z (id INT PRIMARY KEY)"
must sql 1 "DROP TRIGGER IF EXISTS t.none; DROP TABLE IF EXISTS t.none; OPTIMIZE TABLE t.none;
    ANALYZE TABLE t.none; ALTER TABLE IF EXISTS t.none ADD x INT; DROP VIEW IF EXISTS t.none; DROP USER IF EXISTS nobody;
    CREATE TABLE IF NOT EXISTS t.z (id INT); DROP DATABASE IF EXISTS nothing; RENAME TABLE IF EXISTS t.none TO t.other" >/dev/null
expect "a replacement whose source is missing" refused 1146 1 "CREATE OR REPLACE TABLE t.z SELECT * FROM t.none"
expect "one that fails everywhere" refused 1060 1 "CREATE OR REPLACE TABLE t.twice (a INT, a INT)"
must sql 1 "CREATE OR REPLACE TABLE t.copy SELECT * FROM t.z"
must current 3 "SET wsrep_on = OFF; ALTER TABLE t.z ADD y INT"
must sql 1 "ALTER TABLE t.z ADD y BIGINT"
seqno=$(status 1 wsrep_last_committed)
for node in 1 2 3; do
    expect "node$node names only the statement that failed on one node" wait_until 20 shows $node \
        "[{\"seqno\":$seqno,\"node\":\"node3\",\"error\":1060}]"
done
expect "status is degraded" ctl_exits 1 1 status
expect "  and names it" ctl_said "seqno $seqno failed on node3 with error 1060"
ctl 1 doctor >"$LS_WORK/ctl.out" 2>"$LS_WORK/ctl.err"
expect "so does doctor" ctl_said "seqno $seqno failed on node3"
must health_start 2
on_page() { health_get 2 /health | tr -d ' \n' | grep -q '"ddl_mismatches":\[{'; }
expect "and the page's data" wait_until 20 on_page
must sql 2 "SET GLOBAL wsrep_provider_options = 'ddl.dismiss=$seqno'"
expect "it is dismissed on all nodes" wait_until 20 shows 1 "[]"
expect "no node has left" cluster_has_size 1 3

# A statement that failed by consensus has dropped a table, and does so on a node that reads it later.
for node in 1 2; do must sql $node "SET GLOBAL wsrep_ignore_apply_errors = 0"; done
must node_stop 3
expect "DROP TABLE with a missing table fails" refused 1051 1 "DROP TABLE t.gate, t.missing"
log_mark 3
must node_start 3 --wsrep-ignore-apply-errors=0
expect "a node returns by IST" came_back_by_ist 3
expect_same "  and has dropped the other table too" "0 0 0" "$(count_of "$columns AND table_name = 'gate'")"
