# Statements that end differently on the nodes, or depend on one node, and yet need no refusal and cost no node its data.
# shellcheck shell=bash source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
ignoring_ddl_errors
other_engines keep
test_begin
must with_plugin
must cluster_start 3
must sql 1 "CREATE DATABASE t"

current() { run "$1" "SET wsrep_sync_wait = 15; $2" 2>&1; }
everywhere() { expect_same "$1" "$2 $2 $2" "$(for i in 1 2 3; do current "$i" "$3"; done | paste -sd ' ')"; }
all_stay() {
    must run 2 "UPDATE twice SET k = k + 1"
    everywhere "  and all nodes stay" 2 "SELECT COUNT(*) FROM twice"
}
must run 1 "CREATE TABLE twice (id INT PRIMARY KEY, k INT); INSERT INTO twice VALUES (1, 1), (2, 1)"

for node in 1 2 3; do must sql $node "SET GLOBAL wsrep_mode = 'REPLICATE_MYISAM,REPLICATE_ARIA'"; done
must run 1 "CREATE TABLE own (id INT) ENGINE=MyISAM; CREATE TABLE calls (id INT PRIMARY KEY); CREATE SEQUENCE s INCREMENT 0;
DELIMITER //
CREATE FUNCTION f() RETURNS INT DETERMINISTIC BEGIN INSERT INTO calls VALUES (1); RETURN 1; END //
DELIMITER ;
DO 1"
hide="CREATE TEMPORARY TABLE own (id INT) ENGINE=MyISAM"
expect_same "a temporary MyISAM table is filled from derived ones" 7 "$(run 1 "$hide; SET @k = 1;
    INSERT INTO own SELECT id + @k FROM (SELECT 2 AS id) d; INSERT INTO own SELECT * FROM (SELECT 4) d; SELECT SUM(id) FROM own")"
everywhere "  and the table that it hides stays empty" 0 "SELECT COUNT(*) FROM own"
for writes in "INSERT INTO own SELECT f() FROM twice LIMIT 1" "UPDATE own, twice SET k = 0" \
    "INSERT INTO own SELECT f() AS calls FROM twice LIMIT 1"; do
    expect "  but $writes writes more" is_refused 1 "$hide; $writes" "ordinary table"
done
expect "  and so does NEXTVAL, whose value differs on each node" is_refused 1 "$hide; INSERT INTO own SELECT NEXTVAL(s)" "ordinary table"
expect "  unlike its value" run 1 "$hide; INSERT INTO own SELECT $(run 1 "SELECT NEXTVAL(s)")"
everywhere "  and has changed no node" 0 "SELECT COUNT(*) FROM calls"

must run 1 "PREPARE adds FROM 'INSERT INTO own VALUES (1)'; PREPARE unused FROM 'INSERT INTO own VALUES (100)'; EXECUTE adds;
    EXECUTE IMMEDIATE 'INSERT INTO own VALUES (10)'; FLUSH TABLES; EXECUTE adds"
everywhere "PREPARE of such DML executes it on no node" 12 "SELECT SUM(id) FROM own"

zones=$LS_WORK/zones
must mkdir "$zones"
must cp /usr/share/zoneinfo/Europe/Berlin "$zones"
expect "the script for time zones, with its user variables, runs on one node" run 1 "USE mysql; $(mariadb-tzinfo-to-sql "$zones") DO 1"
everywhere "  and loads them on all" 13 "SELECT HOUR(CONVERT_TZ('2020-01-01 12:00', '+00:00', 'Berlin'))"
for node in 1 2 3; do must sql $node "SET GLOBAL wsrep_mode = ''"; done

for ignored in "0 7 7" "7 0 0" "7 7 0" "7 7 7"; do
    node=0
    for value in $ignored; do must sql $((++node)) "SET GLOBAL wsrep_ignore_apply_errors = $value"; done
    expect "one error under wsrep_ignore_apply_errors of $ignored" refused 1062 1 "ALTER TABLE t.twice ADD UNIQUE (k)"
    all_stay
done

must sql 1 "SET GLOBAL wsrep_ignore_apply_errors = 1"
expect "a table exists already, and only its origin reports that" refused 1050 1 "CREATE TABLE t.twice (id INT)"
all_stay
must sql 1 "SET GLOBAL wsrep_ignore_apply_errors = 7"

no_engine="SET default_storage_engine = SEQUENCE"
expect "the session's default storage engine creates no table" refused 1005 1 "$no_engine; CREATE TABLE t.vain (c INT)"
must run 1 "$no_engine; CREATE TABLE vain (id INT PRIMARY KEY) ENGINE=InnoDB; INSERT INTO vain VALUES (7)"
everywhere "  on any node, so its name stays free" 7 "SELECT id FROM vain"

must run 1 "SET wsrep_on = OFF, sql_log_bin = 0; CREATE TABLE lone AS SELECT * FROM twice"
expect "DDL fails on a table that only its node has" refused 1062 1 "ALTER TABLE t.lone ADD UNIQUE (k)"
all_stay
must run 1 "DROP TABLE IF EXISTS lone"

must sql 1 "SET GLOBAL wsrep_mode = STRICT_REPLICATION"
must run 2 "ALTER TABLE own ADD x INT"
is_reported() { status 2 lockstep_ddl_mismatches | grep -q 4165; }
expect "a node that refuses DDL on an unreplicated table is reported" wait_until 30 is_reported
all_stay
