# IF EXISTS makes the server clear an error that its appliers have seen. That is no mismatch, and stops no restore.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t; CREATE TABLE t.a (id INT PRIMARY KEY); CREATE TABLE t.b LIKE t.a"
must backs_up 0 1
restores() { archive_all 1 && restores_to "$1" 3 --to latest; }

must sql 1 "USE t; ALTER TABLE IF EXISTS gone ADD n INT; ALTER TABLE IF EXISTS nowhere.gone FORCE;
    SET sql_if_exists = 1; ALTER TABLE gone REMOVE PARTITIONING; DROP INDEX i ON gone; RENAME TABLE gone TO a; DROP TABLE gone;
    DROP VIEW gone; DROP TRIGGER gone; DROP PROCEDURE gone; DROP DATABASE nowhere"
expect "statements on missing objects restore" restores 0
must sql 1 "ALTER TABLE IF EXISTS t.gone RENAME TO t.a"
expect "so does a renaming that was done before" restores 0

must sql 2 "SET wsrep_on = OFF; DROP TABLE t.b"
must sql 1 "ALTER TABLE IF EXISTS t.b RENAME TO t.c"
expect "a node that lacked the table stops no restore" restores 0
must node_start 3 --wsrep-new-cluster
expect_same "  which has the tables of the backup's node" "a c" "$(sql 3 "SHOW TABLES FROM t" | xargs)"
