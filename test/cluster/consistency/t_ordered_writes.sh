# A write to the mysql schema, or to an engine that wsrep_mode names, reaches all nodes or is refused, and commits no transaction.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 2
run() { client 1 --default-character-set=utf8mb4 --batch --skip-column-names --force t <<<"$1;" 2>&1; }
works() { expect_silent "$1" run "$2"; }
fails() { run "$2" >"$LS_WORK/answer"; grep -qE "^ERROR $1" "$LS_WORK/answer" || { cat "$LS_WORK/answer"; false; }; }
both() { for i in 1 2; do sql $i "SET wsrep_sync_wait = 15; USE t; $1" | xargs; done | paste -sd /; }
has() { expect_same "  on both nodes" "$1/$1" "$(both "$2")"; }
granted() { has "$1" "SELECT GROUP_CONCAT(Db ORDER BY Db) FROM mysql.db WHERE User = 'u'"; }
grant="INSERT INTO mysql.db (Host, User, Db)"

must sql 1 "CREATE DATABASE t; CREATE TABLE t.i (id INT PRIMARY KEY); CREATE USER u@h, gone@h, plain@localhost$IDENTIFIED;
    GRANT SELECT ON t.* TO plain@localhost; CREATE FUNCTION t.f() RETURNS INT NO SQL RETURN 1"
must sql 2 "SET wsrep_on = OFF; DELETE FROM mysql.innodb_index_stats WHERE table_name = 'i'"
for statement in "DELETE FROM mysql.innodb_index_stats WHERE table_name = 'i'" "UPDATE mysql.innodb_table_stats SET n_rows = 77" \
    "INSERT INTO mysql.innodb_table_stats VALUES ('t', 'none', NOW(), 77, 1, 1)"; do
    expect "InnoDB's statistics are each node's own: $statement" fails "1180 .*wsrep_on=OFF" "$statement"
done
has 0 "SELECT COUNT(*) FROM mysql.innodb_table_stats WHERE n_rows = 77"
works "  and the advice works" "SET SESSION wsrep_on=OFF; UPDATE mysql.innodb_table_stats SET n_rows = 77 WHERE table_name = 'i'"
if [ "${PATCHES:-}" = no ]; then
    expect "a node without patches refuses the write" fails "1180 .*with patches" "$grant VALUES ('h', 'u', 'a')"
    granted NULL
    exit
fi

works "plain writes" "$grant VALUES ('h', 'u', 'a'), ('h', 'u', 'b'), ('h', 'u', 'c'); UPDATE mysql.db SET Db = 'd' WHERE Db = 'a';
    DELETE FROM mysql.db WHERE Db = 'b'; REPLACE INTO mysql.db (Host, User, Db) SELECT Host, User, 'e' FROM mysql.db WHERE Db = 'c' ORDER BY Host"
granted c,d,e
works "one through the view mysql.user" "DELETE FROM mysql.user WHERE User = 'gone'"
has 0 "SELECT COUNT(*) FROM mysql.global_priv WHERE User = 'gone'"
works "a password" "UPDATE mysql.global_priv SET Priv = JSON_SET(Priv, '\$.authentication_string', PASSWORD('s3cr''et'), '\$.old', PASSWORD(User))
    WHERE User = 'u'; SET old_passwords = 1; UPDATE mysql.global_priv SET Priv = JSON_SET(Priv, '\$.old', CONCAT(PASSWORD('x'), PASSWORD(User))) WHERE User = 'u'"
has "1 1" "SELECT JSON_VALUE(Priv, '\$.authentication_string') = PASSWORD('s3cr''et'), JSON_VALUE(Priv, '\$.old') = CONCAT(OLD_PASSWORD('x'), OLD_PASSWORD('u'))
    FROM mysql.global_priv WHERE User = 'u'"
works "user variables of each type" "SET @s = 'v', @\`n\` = -1, @r = 2e0, @d.x = 0.50, @big = ~0, @stale = 'x';
    $grant VALUES ('h', 'u', CONCAT(@s, @'n', @r, @d.x, @big, @stale))"
works "  one that is not set, and one that ignores case" "SET @upper = 'C' COLLATE utf8mb4_general_ci; DELETE FROM mysql.db WHERE CONVERT(Db USING utf8mb4) COLLATE utf8mb4_general_ci = @upper;
    UPDATE mysql.db SET Db = IFNULL(@stale, 'f') WHERE Db = 'e'"
granted d,f,v-120.5018446744073709551615x
works "parameters" "PREPARE s FROM 'UPDATE mysql.db SET Db = ? WHERE Db LIKE ?'; EXECUTE s USING 'g', 'v%'; EXECUTE s USING 'h', 'f';
    EXECUTE IMMEDIATE 'DELETE FROM mysql.db WHERE Db = ?' USING 'd'; DO IF(@@slow_query_log, (SELECT 1 UNION SELECT 2), 0)"
granted g,h
must client 1 --delimiter=// t -e "CREATE PROCEDURE p(x CHAR) DELETE FROM mysql.db WHERE Db = x//
    CREATE FUNCTION writes() RETURNS INT DETERMINISTIC BEGIN DELETE FROM mysql.db WHERE User = 'u'; RETURN 1; END"
works "a procedure, LOCK TABLES, and autocommit=0" "CALL p('g'); LOCK TABLES mysql.db WRITE; $grant VALUES ('h', 'u', 'i'); $grant VALUES ('h', 'u', 'j'); UNLOCK TABLES;
    SET autocommit = 0; DO (SELECT COUNT(*) FROM i); CALL p('h'); INSERT INTO i VALUES (1); ROLLBACK"
granted i,j
has 0 "SELECT COUNT(*) FROM i"
works "TRUNCATE" "INSERT INTO mysql.time_zone_leap_second VALUES (1, 1); TRUNCATE mysql.time_zone_leap_second; INSERT INTO mysql.time_zone_leap_second VALUES (2, 1)"
has 2 "SELECT Transition_time FROM mysql.time_zone_leap_second"

goes_on="BEGIN; INSERT INTO mysql.time_zone_leap_second VALUES (3, 1); INSERT INTO i VALUES (8); COMMIT;
    SET autocommit = 0; DO (SELECT COUNT(*) FROM mysql.db); DELETE FROM mysql.time_zone_leap_second WHERE Transition_time = 2; INSERT INTO i VALUES (9); COMMIT"
if [ "$(sql 1 "SELECT @@log_bin")" = 1 ]; then
    expect "with log_bin, a transaction that goes on to write to InnoDB is rolled back" fails 1180 "$goes_on"
    has 3 "SELECT Transition_time FROM mysql.time_zone_leap_second; SELECT * FROM i"
else
    works "a transaction goes on to write to InnoDB, and commits" "$goes_on"
    has "3 8 9" "SELECT Transition_time FROM mysql.time_zone_leap_second; SELECT * FROM i"
fi
must sql 1 "DELETE FROM t.i; GRANT SELECT ON t.i TO u@h"

expect "a transaction with writes refuses it" fails "1180 .*COMMIT first" "BEGIN; INSERT INTO i VALUES (1); CALL p('i'); ROLLBACK;
    BEGIN; INSERT INTO i VALUES (2); CALL p('i'); COMMIT"
has 2 "SELECT * FROM i"
echo h >"$LS_WORK/hosts"
for statement in "$grant VALUES ('h', 'u', UUID())" "$grant VALUES ('h', 'u', @@port)" "$grant VALUES ('h', 'u', f())" "SELECT writes()" \
    "LOAD DATA LOCAL INFILE '$LS_WORK/hosts' INTO TABLE mysql.db (Host)" \
    "DELETE FROM mysql.db LIMIT 1" "$grant SELECT 'h', 'u', ID FROM information_schema.PROCESSLIST" "$grant SELECT 'h', 'u', db_name FROM mysql.table_stats" \
    "UPDATE mysql.db, i SET Db = 'x', id = 3 WHERE Db = 'i'" "BEGIN; DO (SELECT COUNT(*) FROM i); $grant SELECT 'h', 'u', id FROM i" \
    "LOCK TABLES mysql.db WRITE; SELECT writes()" "UPDATE mysql.event SET status = 'ENABLED'" \
    "DELETE FROM mysql.tables_priv WHERE Grantor = 'root@localhost'" "SET sql_auto_is_null = 1; DELETE FROM mysql.time_zone WHERE Time_zone_id IS NULL"; do
    expect "refused: $statement" fails 1180 "$statement"
done
works "a grantor can be set" "UPDATE mysql.tables_priv SET Grantor = 'x' WHERE User = 'u'"
expect "a duplicate stops all nodes at the same row" fails 1062 "$grant VALUES ('h', 'u', 'k'), ('h', 'u', 'i'), ('h', 'u', 'l')"
must sql 1 "GRANT SELECT (User), UPDATE (Select_priv) ON mysql.db TO plain@localhost; GRANT UPDATE (Host) ON mysql.user TO plain@localhost"
expect_same "privileges are checked" "1142 1143 1356" "$(client 1 --user=plain --force <<<"SET autocommit = 0; DELETE FROM mysql.db;
    UPDATE mysql.db SET Select_priv = 'Y' WHERE User = 'u'; UPDATE mysql.db SET Db = CONCAT(User, 'x'); UPDATE mysql.user SET User = 'w';" 2>&1 | awk '/^ERROR/ { print $2 }' | xargs)"
granted i,j,k
has "3 1" "SELECT SUM(Select_priv = 'Y') FROM mysql.db WHERE User = 'u'; SELECT COUNT(*) FROM mysql.user WHERE User = 'u'"

for i in 1 2; do must sql $i "SET GLOBAL wsrep_mode = 'REPLICATE_MYISAM,REPLICATE_ARIA'"; done
for engine in MyISAM Aria; do
    works "wsrep_mode allows a new $engine table, and writes to it" "CREATE TABLE model (id INT AUTO_INCREMENT PRIMARY KEY, v INT) ENGINE=$engine;
        CREATE TABLE m LIKE model; SET @v = 1; INSERT INTO m (v) VALUES (@v); PREPARE s FROM 'INSERT INTO m (v) VALUES (?)'; EXECUTE s USING 2;
        EXECUTE IMMEDIATE 'INSERT INTO m (v) VALUES (?)' USING 3; INSERT INTO m (v) SELECT id * 2 FROM i ORDER BY id; UPDATE model RIGHT JOIN m USING (id) SET m.v = m.v * 2"
    expect "  but not beside a transaction's writes" fails 1180 "BEGIN; INSERT INTO i VALUES (3); INSERT INTO m (v) VALUES (5); ROLLBACK;
        SET autocommit = 0; INSERT INTO i VALUES (4); INSERT INTO m (v) SELECT 6; ROLLBACK"
    expect "  or in a trigger" fails "1180 .*trigger" "CREATE TRIGGER copies BEFORE INSERT ON i FOR EACH ROW INSERT INTO m (v) VALUES (7);
        INSERT INTO i VALUES (5); DROP TRIGGER copies"
    has "$engine 1 2 2 4 3 6 4 8 2" "SELECT DISTINCT ENGINE FROM information_schema.TABLES WHERE TABLE_SCHEMA = 't' AND TABLE_NAME LIKE 'm%'; SELECT * FROM m; SELECT * FROM i"
    must sql 1 "DROP TABLE t.m, t.model"
done
expect "no node has left" cluster_has_size 2 2
