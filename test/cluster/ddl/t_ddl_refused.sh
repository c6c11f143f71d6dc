# A statement that the client's server refuses is executed nowhere: DROP DATABASE beside LOCK TABLES, a view in the name of another
# account. The server of MariaDB looks for these only when all others have them already. EXCHANGE PARTITION without autocommit
# waits for itself there, with galera-4 until the server is killed.
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE shop; CREATE TABLE shop.a (i INT PRIMARY KEY); CREATE TABLE shop.b (i INT PRIMARY KEY)"
must sql 1 "CREATE USER u@localhost IDENTIFIED BY 'u'; GRANT ALL ON shop.* TO u@localhost"

seen() { # what node $1 has
  sql "$1" "SELECT GROUP_CONCAT(table_name ORDER BY table_name) FROM information_schema.tables WHERE table_schema = 'shop';
    SELECT GROUP_CONCAT(trigger_name) FROM information_schema.triggers WHERE trigger_schema = 'shop'" | paste -sd ' '
}
as_u() { client 1 --user=u --password=u -e "$1" 2>&1; }
refused_to_u() { ! as_u "$1" >/dev/null && log_says 1 "create a view or a trigger for another definer: refused"; }

before=$(seen 2)
for statement in "DROP DATABASE shop" "RENAME TABLE shop.b TO shop.c" "CREATE TABLE shop.d (i INT)" "CREATE OR REPLACE TABLE shop.b (j INT)"; do
  expect "$statement is refused beside LOCK TABLES" eval '! sql 1 "LOCK TABLES shop.a WRITE; $statement"'
done
expect "a view for another definer is refused" refused_to_u "CREATE DEFINER=root@localhost VIEW shop.v AS SELECT i FROM shop.a"
expect "and a trigger" refused_to_u "CREATE DEFINER=root@localhost TRIGGER shop.t BEFORE INSERT ON shop.a FOR EACH ROW SET @a = 1"
must sql 1 "CREATE TABLE shop.parts (i INT) PARTITION BY RANGE (i) (PARTITION p VALUES LESS THAN (9)); CREATE TABLE shop.part (i INT)"
exchange="ALTER TABLE shop.parts EXCHANGE PARTITION p WITH TABLE shop.part"
expect "a partition is not exchanged without autocommit" refused 1180 1 "SET autocommit=0; $exchange"
expect "with it, it is" sql 1 "$exchange; DROP TABLE shop.parts, shop.part"
must sql 1 "INSERT INTO shop.a VALUES (1)"
must tables_equal "1 2" shop.a
expect_same "the other server has what it had" "$before" "$(seen 2)"
expect_same "and this one" "$before" "$(seen 1)"

expect "what may be done beside LOCK TABLES is done" sql 1 "LOCK TABLES shop.b WRITE; ALTER TABLE shop.b ADD x INT; DROP TABLE shop.b"
expect "a definer may name himself" sql 1 "CREATE DEFINER=root@localhost VIEW shop.v AS SELECT i FROM shop.a;
  CREATE DEFINER=CURRENT_USER TRIGGER shop.t BEFORE INSERT ON shop.a FOR EACH ROW SET @a = 1"
expect "and who says nothing" as_u "CREATE VIEW shop.w AS SELECT i FROM shop.a"
must sql 1 "INSERT INTO shop.a VALUES (2)"
must tables_equal "1 2" shop.a
expect_same "everywhere" "a,v,w t" "$(seen 2)"
