# shellcheck shell=bash disable=SC2034 # the tests read the variables
# A server's worth of data for the tests of dumps, and a summary of all that a load must bring.

# One database comes before the mysql schema in a dump, and one after it.
DUMP_DATA="CREATE DATABASE books; CREATE DATABASE shop; USE books;
    CREATE TABLE note (id SERIAL, body TEXT) ENGINE=MyISAM; INSERT INTO note (body) VALUES ('it''s; DO 1'), ('two');
    CREATE FUNCTION twice(n INT) RETURNS INT DETERMINISTIC RETURN 2 * n;
    CREATE EVENT nightly ON SCHEDULE EVERY 1 DAY STARTS '2036-01-01' DO DO 1;
    USE shop; CREATE SEQUENCE s NOCACHE;
    CREATE TABLE item (id BIGINT PRIMARY KEY DEFAULT NEXTVAL(s), price INT); INSERT INTO item (price) VALUES (3), (5);
    CREATE TABLE split (id BIGINT PRIMARY KEY DEFAULT NEXTVAL(s)) PARTITION BY HASH (id) PARTITIONS 2; INSERT INTO split VALUES (), ();
    ANALYZE TABLE item PERSISTENT FOR ALL; CREATE PROCEDURE total() SELECT SUM(price) FROM item;
    CREATE ROLE reader; GRANT SELECT ON books.* TO reader; CREATE USER clerk@localhost IDENTIFIED BY 'secret';
    GRANT reader TO clerk@localhost; SET DEFAULT ROLE reader FOR clerk@localhost; GRANT SELECT ON item TO clerk@localhost;
    GRANT UPDATE (price) ON item TO clerk@localhost; GRANT EXECUTE ON PROCEDURE total TO clerk@localhost;
    CREATE DEFINER = clerk@localhost VIEW cheap AS SELECT id FROM item WHERE price < 4; GRANT SELECT ON cheap TO clerk@localhost"

# What clerk can do with it, and the answer.
CLERK_ASKS="SELECT * FROM shop.cheap; SELECT COUNT(*) FROM books.note; CALL shop.total()"
CLERK_GETS="1 2 8"

dump_time_zones() { mariadb-tzinfo-to-sql /usr/share/zoneinfo/Europe/Berlin Berlin; }

# The rows of the two databases and of the mysql schema. The other tables there have times, or are each node's own.
DUMP_ROWS="SELECT * FROM books.note ORDER BY 1; SELECT * FROM shop.item; SELECT * FROM shop.split ORDER BY 1;
    SELECT books.twice(4), next_not_cached_value FROM shop.s; SELECT CONVERT_TZ('2030-07-01 12:00', '+00:00', 'Berlin');
    SELECT db, name, MD5(body) FROM mysql.proc ORDER BY 1, 2; SELECT db, name, body FROM mysql.event ORDER BY 1, 2;
    SELECT * FROM mysql.global_priv WHERE User NOT IN ('lockstep_admin', 'mysql') ORDER BY 1, 2; USE mysql;
    CHECKSUM TABLE db, tables_priv, columns_priv, procs_priv, proxies_priv, roles_mapping, func, plugin, servers, table_stats,
        column_stats, index_stats, help_topic, help_keyword, time_zone, time_zone_name, time_zone_transition,
        time_zone_transition_type EXTENDED"
