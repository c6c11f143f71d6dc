# The statements of reporting jobs raise no alarm and stop no restore, while a real difference still does.
# shellcheck shell=bash source=test/cluster/lib/digests.sh
. "$(dirname "$0")/lib/digests.sh"
# shellcheck source=test/cluster/lib/backup.sh
. "$(dirname "$0")/lib/backup.sh"
other_engines keep
test_begin
ignoring_ddl_errors
must with_plugin
must cluster_start 2
run() { sql "$1" "SET wsrep_sync_wait = 15; USE d; $2"; }
is_quiet() { values_are '=' "none [] []" "$(verdict 1) $(status 1 lockstep_ddl_mismatches) $(status 2 lockstep_ddl_mismatches)"; }
must sql 1 "CREATE DATABASE d"
# The server does not replicate these creations, so a node without patches takes them only outside replication.
unreplicated() { if [ "${LOCKSTEP_SERVER_PATCHES:-}" = no ]; then echo "SET wsrep_on = OFF; $1; SET wsrep_on = ON"; else echo "$1"; fi; }
must run 1 "CREATE TABLE a (id INT PRIMARY KEY); CREATE TABLE b (id INT PRIMARY KEY, name VARCHAR(9) NOT NULL, at TIMESTAMP NOT NULL);
    INSERT INTO a VALUES (1), (2); INSERT INTO b VALUES (1, 'x', NOW()); $(unreplicated "CREATE TABLE backed_up ENGINE=MyISAM SELECT 1 AS a")"
must backs_up 0 1

must run 1 "CREATE TABLE report SELECT a.id, b.name, b.at FROM a LEFT JOIN b USING (id); ALTER TABLE report ADD PRIMARY KEY (id);
    CREATE TABLE top SELECT MAX(name) FROM b; CREATE TABLE copied LIKE top;
    CREATE TABLE listing SELECT * FROM information_schema.ENGINES; RENAME TABLE listing TO engines"
expect "tables from outer joins and aggregates" is_quiet
expect "  are equal for verify" ctl_exits 0 1 verify d.report d.top d.copied d.engines
expect "  and for alter" ctl_exits 0 1 alter --yes d.report "ADD KEY (name)"
expect "  also in an instant change" ctl_exits 0 1 alter --yes d.report "ADD n INT"

local_table="SET wsrep_on = OFF; CREATE TABLE w ENGINE=MEMORY SELECT 1 AS a; SET wsrep_on = ON"
must run 1 "$(unreplicated "CREATE TABLE w ENGINE=MEMORY SELECT 1 AS a"); TRUNCATE w; DROP TABLE w; $local_table; DROP TABLE w; DROP TABLE backed_up"
expect "a table that one node had is dropped" is_quiet
expect "  and there was no alarm meanwhile" never_alarmed 1
must run 1 "$local_table; TRUNCATE w"
expect "while it exists, DDL on it shows the difference" all_show "table d.w on node1; table d.w on node2" 1
must run 1 "ALTER TABLE w ADD KEY (a); RENAME TABLE w TO v; DROP TABLE v"
expect "  which ends with it" eventually is_quiet

must run 1 "CREATE TABLE gone (n INT); CREATE TRIGGER late BEFORE INSERT ON gone FOR EACH ROW SET @n = 1"
must session_open gate 1
must is_silent session gate "LOCK TABLES d.a READ"
must run 2 "INSERT INTO a VALUES (3); DROP TABLE gone"
sql 1 "SET wsrep_sync_wait = 0; DROP TRIGGER d.late" &
drop=$!
is_waiting() { [ "$(sql 1 "SET wsrep_sync_wait = 0; SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE INFO LIKE 'DROP TRIGGER%' AND TIME_MS > 300")" = 1 ]; }
must wait_until 20 is_waiting
must session gate "UNLOCK TABLES"
wait "$drop"
expect "DROP TRIGGER behind DROP TABLE" is_quiet

must run 1 "CREATE TABLE past (id INT PRIMARY KEY, s BIGINT UNSIGNED AS ROW START, e BIGINT UNSIGNED AS ROW END,
    PERIOD FOR SYSTEM_TIME (s, e)) WITH SYSTEM VERSIONING"
[ "${LOCKSTEP_SERVER_PATCHES:-}" = no ] || expect_same "COMMIT ends a transaction on a table that is versioned by transaction ids" 0 \
    "$(run 1 "BEGIN; INSERT INTO past (id) VALUES (1); COMMIT; SELECT @@in_transaction; RENAME TABLE past TO former; DROP TABLE former")"
expect "the cluster is healthy" eventually ctl_exits 0 1 status
must archive_all 1
expect "and all of that restores" restores_to 0 3 --to latest

must alone 2 "ALTER TABLE d.report ALTER name SET DEFAULT ' DEFAULT '; ALTER TABLE d.top COMMENT 'is DEFAULT NULL so'"
must alone 1 "ALTER TABLE d.top COMMENT 'is so'"
must run 1 "ALTER TABLE report ADD x INT; ALTER TABLE top ADD x INT"
expect "another default is reported, and so are those words in a string" all_show \
    "table d.report on node1; table d.report on node2; table d.top on node1; table d.top on node2" 1
