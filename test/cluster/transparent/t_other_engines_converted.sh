# shellcheck shell=bash
# A converted table has the indexes and column types of the engine that it asked for.
# shellcheck source=test/cluster/lib/transparent.sh
. "$(dirname "$0")/lib/transparent.sh"
test_begin
must with_plugin
must cluster_start 2
must transparent_set yes 1 2
must sql 1 "CREATE DATABASE t; SET wsrep_on = OFF; CREATE DATABASE own"

# run SETUP SQL: the results and the numbers of the errors, then the indexes and columns of the database.
run() {
    client 1 --force 2>&1 <<SQL | sed -E 's/^(ERROR [0-9]+).*/\1/'
$1; SET sql_mode = '';
DELIMITER |
$2|
SELECT TABLE_NAME, INDEX_NAME, SEQ_IN_INDEX, COLUMN_NAME FROM information_schema.STATISTICS WHERE TABLE_SCHEMA = DATABASE() ORDER BY 1, 2, 3|
SELECT TABLE_NAME, COLUMN_NAME, COLUMN_TYPE FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = DATABASE() ORDER BY 1, 2|
SQL
}
# alike DESCRIPTION SQL: a session that is not replicated keeps its engines, and so stands for a single server.
alike() { expect "$1" diff <(run "SET wsrep_on = OFF; USE own" "$2" | sort) <(run "USE t" "$2" | sort); }

alike "the statement that asks for another engine adds no foreign key" "CREATE TABLE author (id INT PRIMARY KEY) ENGINE=MyISAM|
    CREATE TABLE book (id INT PRIMARY KEY, author INT, editor INT REFERENCES nowhere (id)) ENGINE=MyISAM AVG_ROW_LENGTH=50|
    ALTER TABLE book ENGINE=Aria, ADD CONSTRAINT by_author FOREIGN KEY (author) REFERENCES author (id) ON DELETE CASCADE|
    INSERT INTO author VALUES (1)| INSERT INTO book VALUES (1, 1, 1), (2, 9, 9)| REPLACE INTO author VALUES (1)| TRUNCATE author|
    SELECT COUNT(*) FROM book| RENAME TABLE book TO volume| CREATE TABLE twin LIKE volume"
alike "there is no key to drop, but its index" "ALTER TABLE volume DROP FOREIGN KEY by_author| DROP INDEX by_author ON volume"
alike "the index has the constraint's name, unless there is one" "CREATE TABLE note (id INT PRIMARY KEY, p INT, q INT, KEY (q, p),
    CONSTRAINT fk FOREIGN KEY (p) REFERENCES author (id), CONSTRAINT needless FOREIGN KEY (q) REFERENCES author (id)) ENGINE=Aria"
alike "ENGINE=InnoDB makes foreign keys count" "ALTER TABLE author ENGINE=InnoDB| ALTER TABLE note ENGINE=InnoDB|
    ALTER TABLE note ADD FOREIGN KEY (q) REFERENCES author (id)| INSERT INTO note VALUES (1, 1, 1)| SELECT COUNT(*) FROM note"
alike "variables keep their types" "CREATE PROCEDURE p() BEGIN
        DECLARE label VARCHAR(40) DEFAULT 'abc'; DECLARE total DECIMAL(10, 2) DEFAULT 1.5; DECLARE empty DATE;
        CREATE TABLE w ENGINE=MEMORY SELECT label, total, empty; SELECT ROW_COUNT();
        SET default_storage_engine = MyISAM; CREATE TABLE w2 SELECT label FROM seq_1_to_3; SELECT @@default_storage_engine;
        CREATE TABLE w3 ROW_FORMAT=FIXED SELECT id FROM volume WHERE id > total;
        UPDATE w SET w.label = 'a longer label', w.total = 1234.56;
    END| CALL p()| SELECT * FROM w"
alike "a handler for warnings does not end a procedure" "BEGIN NOT ATOMIC DECLARE EXIT HANDLER FOR SQLWARNING SELECT 'ended';
    CREATE TABLE h (a INT PRIMARY KEY) ENGINE=MEMORY; SELECT 'runs on'; END"
expect "variables beside another engine's options are refused" refused 1180 1 \
    "CREATE PROCEDURE t.fixed(a INT) CREATE TABLE t.fixed ENGINE=MyISAM ROW_FORMAT=FIXED SELECT a; CALL t.fixed(1)"
expect_same "the other node has the rows, and knows the converted tables" "1234.56 h,twin,volume,w,w2,w3" "$(sql 2 "SET wsrep_sync_wait = 15;
    SELECT total FROM t.w; SELECT GROUP_CONCAT(TABLE_NAME ORDER BY TABLE_NAME) FROM information_schema.TABLES
    WHERE TABLE_SCHEMA = 't' AND ENGINE = 'InnoDB' AND CREATE_OPTIONS LIKE '%avg_row_length=1266000000%'" | xargs)"

must sql 1 "CREATE TABLE t.parts (id INT PRIMARY KEY) ENGINE=MyISAM"
expect "a partition may name the engine that SHOW CREATE TABLE prints" sql 1 "USE t;
    ALTER TABLE parts PARTITION BY RANGE (id) (PARTITION a VALUES LESS THAN (10) ENGINE=InnoDB);
    ALTER TABLE parts ADD PARTITION (PARTITION b VALUES LESS THAN (20) ENGINE=InnoDB);
    ALTER TABLE parts REORGANIZE PARTITION b INTO (PARTITION c VALUES LESS THAN (20) ENGINE=InnoDB)"
expect "and the table keeps its label" grep -q AVG_ROW_LENGTH=1266000000 <<<"$(sql 1 "SHOW CREATE TABLE t.parts")"

must sql 1 "CREATE TABLE t.review (id INT PRIMARY KEY, author INT) ENGINE=MyISAM"
expect "lockstepctl alter adds a foreign key" ctl_exits 0 1 alter t.review "ADD FOREIGN KEY (author) REFERENCES author (id)" --yes
expect "which counts" refused 1452 1 "INSERT INTO t.review VALUES (1, 99)"
must sql 1 "SET wsrep_on = OFF; DROP DATABASE own"
expect "verify finds the nodes equal" ctl_exits 0 1 verify
