# shellcheck shell=bash
# With cluster.transparent, a new MyISAM, Aria or MEMORY table becomes InnoDB with a warning, alike on all nodes.
# shellcheck source=test/cluster/lib/transparent.sh
. "$(dirname "$0")/lib/transparent.sh"
other_engines keep
test_begin
must with_plugin
must cluster_start 2
must sql 1 "CREATE DATABASE t; CREATE TABLE t.old (id INT PRIMARY KEY) ENGINE=Aria TRANSACTIONAL=1 ROW_FORMAT=PAGE;
    CREATE TABLE t.parent (id INT PRIMARY KEY)"
engine() { sql "$1" "SET wsrep_sync_wait = 15; SELECT ENGINE FROM information_schema.TABLES WHERE CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) = '$2'"; }
expect_same "under keep, a table keeps its engine" "Aria Aria" "$(engine 1 t.old) $(engine 2 t.old)"
must ctl_exits 0 1 set cluster.other_engines=convert

definition() { sql "$1" "SET wsrep_sync_wait = 15; SHOW CREATE TABLE $2"; }
# gets ENGINE WARNING TABLE SQL: the statements succeed with that warning ("": none), and both nodes have the same table.
gets() {
    local said
    said=$(printf 'DELIMITER |\nUSE t|\n%s|\n' "$4" | client 1 --show-warnings 2>&1) || { echo "$said" && return 1; }
    if [ -n "$2" ]; then grep -qE "^${LEVEL:-Warning} \(Code 1266\): .*$2" <<<"$said" && ! grep -q ^Error <<<"$said"; else ! grep -q 1266 <<<"$said"; fi &&
        [ "$(engine 2 "$3")" = "$1" ] && [ "$(definition 1 "$3")" = "$(definition 2 "$3")" ] && return
    echo "$said $(definition 1 "$3") $(definition 2 "$3")"
    return 1
}
converts() { expect "$1" gets InnoDB "Using storage engine InnoDB for table '$2'" "t.$2" "$3"; }
keeps() { expect "$1" gets MyISAM "'$2' keeps storage engine MyISAM.*Writes to it are refused" "t.$2" "$3"; }

converts "a full-text index" search "SET sql_mode = 'TRADITIONAL,NO_ENGINE_SUBSTITUTION'|
    CREATE TABLE search (page INT UNSIGNED NOT NULL, body MEDIUMTEXT NOT NULL, UNIQUE (page), FULLTEXT (body)) ENGINE=MyISAM DEFAULT CHARSET=utf8|
    INSERT INTO search VALUES (1, 'lockstep')"
expect_same "whose rows are found on another node" 1 "$(sql 2 "SET wsrep_sync_wait = 15; SELECT page FROM t.search WHERE MATCH (body) AGAINST ('lockstep')")"
converts "MEMORY's options" memo "CREATE TABLE memo (a INT, b VARCHAR(20), PRIMARY KEY USING HASH (a), UNIQUE (b) USING HASH) ENGINE=HEAP ROW_FORMAT=FIXED MAX_ROWS=25000"
converts "Aria's" aria "CREATE TABLE aria (a INT PRIMARY KEY) ENGINE=Aria, PAGE_CHECKSUM=1, TRANSACTIONAL=1 ROW_FORMAT=PAGE KEY_BLOCK_SIZE=8192"
converts "a dump" dumped "/*!40101 SET character_set_client = latin1 */ | CREATE TABLE dumped (a INT PRIMARY KEY) /*!40000 ENGINE=MyISAM */ PACK_KEYS=1 DELAY_KEY_WRITE=1 CHECKSUM=1|
    LOCK TABLES dumped WRITE| /*!40000 ALTER TABLE dumped DISABLE KEYS */ | INSERT INTO dumped VALUES (1)| UNLOCK TABLES"
converts "a foreign key stays without effect" child "CREATE TABLE child (a INT PRIMARY KEY, b INT REFERENCES nowhere (id),
    CONSTRAINT c FOREIGN KEY (a) REFERENCES parent (id) ON DELETE CASCADE) ENGINE=MyISAM| INSERT INTO child VALUES (1, 1)"
converts "the default engine" plain "SET default_storage_engine = MyISAM| CREATE TABLE plain (a INT PRIMARY KEY)"
converts "partitions" parts "CREATE TABLE parts (a INT PRIMARY KEY) ENGINE=MyISAM PARTITION BY LIST (a) (PARTITION p VALUES IN (1) ENGINE = MyISAM)"
converts "a new partition" parts "ALTER TABLE parts ADD PARTITION (PARTITION q VALUES IN (2) ENGINE = MyISAM)"
converts "ALTER TABLE" parent "ALTER TABLE parent ADD b INT, ENGINE=MEMORY"
converts "LIKE" twin "CREATE TABLE twin LIKE old"
converts "SELECT" copy "CREATE TABLE copy (PRIMARY KEY (seq)) ENGINE=MyISAM ROW_FORMAT=FIXED SELECT seq FROM seq_1_to_3"
converts "SELECT with the default engine" copy2 "SET default_storage_engine = Aria, autocommit = 0| CREATE TABLE copy2 SELECT 1 a"
LEVEL=Note converts "a prepared statement, twice" prepared "PREPARE s FROM 'CREATE OR REPLACE TABLE prepared (a INT PRIMARY KEY) ENGINE=MyISAM'| EXECUTE s| EXECUTE s"
LEVEL=Note converts "with a parameter" bound "PREPARE s FROM 'CREATE OR REPLACE TABLE bound ENGINE=MEMORY SELECT ? a'| EXECUTE s USING 1| EXECUTE s USING 2"
LEVEL=Note converts "a procedure" called "CREATE PROCEDURE p(n INT) CREATE OR REPLACE TABLE called ENGINE=MEMORY SELECT n| CALL p(1)| CALL p(7)"
expect_same "the rows of all these are replicated" "3 1 2 7" \
    "$(sql 2 "USE t; SELECT COUNT(*) FROM copy; SELECT a FROM copy2; SELECT a FROM bound; SELECT n FROM called" | xargs)"

groups="(g INT, id INT AUTO_INCREMENT, PRIMARY KEY (g, id)) ENGINE=MyISAM"
keeps "numbers within groups are MyISAM's alone" groups "CREATE TABLE groups $groups"
keeps "also by LIKE" groups2 "CREATE TABLE groups2 LIKE groups"
LEVEL=Note keeps "and in a procedure with a handler" groups3 "BEGIN NOT ATOMIC DECLARE EXIT HANDLER FOR SQLEXCEPTION DO 0; CREATE TABLE groups3 $groups; END"
keeps "as are so many columns" wide "CREATE TABLE wide ($(seq -s, -f 'c%g INT' 1100)) ENGINE=MyISAM"
expect "with SELECT, its rows are refused" grep -q "^ERROR 1180 .*'t.groups4' is not in InnoDB" <<<"$(sql 1 "CREATE TABLE t.groups4 $groups SELECT 5 g" 2>&1)"
expect_silent "  and no node has the table" eval 'engine 1 t.groups4 && engine 2 t.groups4'
expect "an existing table is not converted" gets MyISAM "" t.old "ALTER TABLE old ENGINE=MyISAM| CREATE TABLE IF NOT EXISTS old LIKE groups"
expect "nor is one of the server's schemas" gets Aria "" mysql.mine "CREATE TABLE mysql.mine (a INT) ENGINE=Aria"
expect "nor another engine" gets CSV "" t.sheet "CREATE TABLE sheet (a INT NOT NULL) ENGINE=CSV"
expect "nor a temporary table" grep -q ENGINE=MEMORY <<<"$(sql 1 "CREATE TEMPORARY TABLE t.parent (a INT); ALTER TABLE t.parent ENGINE=MEMORY; SHOW CREATE TABLE t.parent")"
expect "the client's own errors stay" refused 1050 1 "CREATE TABLE t.memo (a INT) ENGINE=MEMORY"
expect "also one that InnoDB could have caused" refused 1075 1 "CREATE TABLE t.bad (a INT AUTO_INCREMENT) ENGINE=MyISAM"
must sql 1 "CREATE USER weak@localhost; GRANT SELECT ON t.* TO weak@localhost"
expect "and so do privileges" refused 1142 1 "CREATE DEFINER = weak@localhost PROCEDURE t.q() CREATE TABLE t.denied (a INT) ENGINE=MyISAM;
    GRANT EXECUTE ON t.* TO weak@localhost; CALL t.q()"
must sql 1 "DROP TABLE mysql.mine, t.old, t.groups, t.groups2, t.groups3, t.wide, t.sheet"
expect "verify finds the nodes equal" ctl_exits 0 1 verify
expect "and status no problem" eventually ctl_exits 0 1 status
