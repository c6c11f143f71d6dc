# A restore on another machine replays with the settings, plugins and time zone of the cluster, keeps the status of events, and
# crosses statement-based events and DELETE HISTORY.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
without_switch
other_engines keep
test_begin
printf '%s\n' "1;$(openssl rand -hex 32)" "2;$(openssl rand -hex 32)" >"$LS_WORK/table-keys"
export TZ=EST5EDT,M3.2.0,M11.1.0
common="plugin-load-add=file_key_management;ha_archive
file-key-management-filename=$LS_WORK/table-keys
innodb-ft-min-token-size=1
log-bin-trust-function-creators"
NODE_CNF="$common
log-bin=bin # without it, no write-set has user variables
server-id=7
innodb-encrypt-tables=ON
innodb-default-encryption-key-id=2
max-join-size=1000000"
node_options log.encrypt=no
must cluster_start 2
state() {
    sql "$1" "USE t; SELECT * FROM times; SELECT * FROM words WHERE MATCH (w) AGAINST ('x'); SELECT id, HEX(v) FROM told;
        SELECT id, n FROM implicit FOR SYSTEM_TIME ALL ORDER BY 1, 2; SELECT id, n FROM explicit FOR SYSTEM_TIME ALL ORDER BY 1, 2;
        SELECT COUNT(*) FROM whole FOR SYSTEM_TIME ALL; SELECT engine FROM information_schema.tables WHERE table_name = 'cold'"
}
events() { sql "$1" "SELECT name, status FROM mysql.event WHERE db = 't' ORDER BY 1" | xargs; }

must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE times (id INT PRIMARY KEY, at TIMESTAMP);
    INSERT INTO times VALUES (1, '2026-01-01 12:00'), (2, '2026-07-01 12:00'), (3, '2026-03-08 01:59:59'), (4, '2026-03-08 03:00');
    CREATE EVENT runs ON SCHEDULE EVERY 1 DAY DO DO 1; CREATE EVENT rests ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1"
must sql 2 "SET wsrep_sync_wait = 15; SELECT 1" >/dev/null
must backs_up 0 2
must node_stop 2
must sql 1 "USE t; ALTER TABLE times MODIFY at DATETIME; CREATE TABLE cold (id INT) ENGINE=ARCHIVE;
    CREATE TABLE words (id INT PRIMARY KEY, w TEXT, FULLTEXT (w)); INSERT INTO words VALUES (1, 'x y');
    CREATE EVENT later ON SCHEDULE EVERY 1 DAY DO DO 1; CREATE TABLE told (id INT AUTO_INCREMENT PRIMARY KEY, v BLOB)"
must sql 1 "SET GLOBAL wsrep_provider_options = 'ddl.unsafe=report'" # else the function and DELETE HISTORY are refused
must client 1 --default-character-set=utf8mb4 t <<'SQL'
DELIMITER //
CREATE FUNCTION tell() RETURNS INT BEGIN INSERT INTO told (v) VALUES ('function'); RETURN 1; END//
DELIMITER ;
SET binlog_format = STATEMENT, insert_id = 50, @`a``b` = CONVERT('é''' USING latin1) COLLATE latin1_bin, @d = -1.50, @f = 1e0 / 3, @u = ~0, @i = -4, @b = X'00FF';
INSERT INTO told (v) VALUES (RAND());
INSERT INTO told (v) VALUES (LAST_INSERT_ID()), (@`a``b`), (COLLATION(@`a``b`)), (@d), (@f), (@u), (@i), (@b), (@none);
DO tell();
INSERT INTO told (v) VALUES ('last');
SQL
partitions="WITH SYSTEM VERSIONING PARTITION BY SYSTEM_TIME LIMIT 2 PARTITIONS 5"
must sql 1 "USE t; CREATE TABLE implicit (id INT PRIMARY KEY, n INT) $partitions; CREATE TABLE whole (id INT PRIMARY KEY, n INT) WITH SYSTEM VERSIONING;
    CREATE TABLE explicit (id INT PRIMARY KEY, s TIMESTAMP(6) AS ROW START, e TIMESTAMP(6) AS ROW END, n INT, at TIMESTAMP NULL,
    PERIOD FOR SYSTEM_TIME (s, e)) $partitions"
for table in t.implicit t.explicit t.whole; do
    must sql 1 "INSERT INTO $table (id, n) VALUES (1, 0), (2, 0), (3, 0); UPDATE $table SET n = 1; UPDATE $table SET n = 2;
        SET @until = NOW(6); UPDATE $table SET n = 3; DELETE HISTORY FROM $table BEFORE SYSTEM_TIME TIMESTAMP @until"
done
must archive_all 1

export TZ=UTC
NODE_CNF="$common
server-id=9"
must restores_to 0 3 --to latest
must node_start 3 --wsrep-new-cluster
expect_same "the data are the cluster's" "$(state 1)" "$(state 3)"
expect_same "a new table has the cluster's key" 2 \
    "$(sql 3 "SELECT current_key_id FROM information_schema.innodb_tablespaces_encryption WHERE name = 't/told'")"
expect_same "the events are as on the node that created them" "later ENABLED rests DISABLED runs ENABLED" "$(events 3)"

sed -i 's/"innodb_ft_max_token_size": "84"/"innodb_ft_max_token_size": "999"/' "$(newest_backup)/backup.json"
expect "a setting that the server does not take stops the restore" restores_to 3 3 --to latest
expect "and is named" ctl_said "innodb_ft_max_token_size"
expect "the advice passes it" restores_to 0 3 --to latest --server-option loose-innodb_ft_max_token_size=84
