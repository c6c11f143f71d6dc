# DDL means the same on all nodes if it was prepared under other settings, or if old_mode gives utf8 another meaning. Where that
# cannot be, it is refused. Node 2 has no patches.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must with_plugin
without_switch # with it, node 2 would refuse events
UNPATCHED_NODES=2 must cluster_start 2

run() { client "$1" --default-character-set=utf8mb4 --batch --raw --skip-column-names "${@:3}" "$db" <<<"$2;"; }
# at_once NODE SQL: sends all statements in one query.
at_once() { run "$1" "$2"$'\n//\nDO 1//\nDELIMITER ' --delimiter=//; }
read_on() { run "$1" "SET wsrep_sync_wait = 15; DO (SELECT 1 FROM t); $2"; }
# both QUERY TEXT: both nodes give the same answer, which has this text.
both() {
    local first
    first=$(read_on 1 "$1") && grep -qF -- "$2" <<<"$first" && diff <(echo "$first") <(read_on 2 "$1")
}
# is_refused VARIABLE SQL
is_refused() { run "$node" "$2" 2>&1 | grep -q "^ERROR 1180 .*prepared under another $1"; }
# later TEXT SETTING
later() { echo "PREPARE s FROM '${1//\'/\'\'}'; SET $2; EXECUTE s"; }

for node in 1 2; do
    say "  on node$node"
    db=d$node
    must sql $node "CREATE DATABASE $db; CREATE TABLE $db.t (id INT PRIMARY KEY, c TEXT CHARSET utf8mb4)"
    must run $node "INSERT INTO t VALUES (1, '😀')"

    must run $node "$(later "CREATE TABLE a (r REAL, d DATE, o INT DEFAULT (0 || 1), e TEXT DEFAULT \"\")" "sql_mode = 'ORACLE,REAL_AS_FLOAT'")"
    expect "a table has the sql_mode of its PREPARE" both "SHOW CREATE TABLE a" ' date DEFAULT'
    must run $node "$(later "CREATE TABLE z (d DATE DEFAULT 0)" "sql_mode = ''")"
    expect "  and is checked in that of its EXECUTE" both "SHOW CREATE TABLE z" "0000-00-00"
    must run $node "$(later "CREATE USER u$node IDENTIFIED BY 'a\\\\tb'" "sql_mode = NO_BACKSLASH_ESCAPES")"
    expect "so has a password" both "SELECT password = PASSWORD('a\\tb') FROM mysql.user WHERE user = 'u$node'" 1
    must "$LS_ROOT/test/cluster/ddl/prepared_ddl.py" "$(node_dir $node)/sock" "CREATE TABLE $db.b (r REAL)" "SET sql_mode = REAL_AS_FLOAT"
    expect "so has the binary protocol" both "SHOW CREATE TABLE b" double
    must at_once $node "PREPARE s FROM 'ALTER TABLE b ADD s REAL'; SET STATEMENT sql_mode = REAL_AS_FLOAT FOR EXECUTE s"
    expect "  and SET STATEMENT in the same query" both "SHOW CREATE TABLE b" "\`s\` double"
    must run $node "PREPARE s FROM 'CREATE TABLE c (r REAL) SELECT id FROM t'; ALTER TABLE t COMMENT 'x'; SET sql_mode = REAL_AS_FLOAT; EXECUTE s"
    expect "  and one that the server prepares again" both "SHOW CREATE TABLE c" double

    expect "a view that would be misread is refused" is_refused sql_mode "$(later "CREATE VIEW v AS SELECT 0 || 1 n" "sql_mode = ANSI")"
    expect "so is a text in another character set" is_refused character_set_client "$(later "ALTER TABLE b COMMENT 'ä'" "NAMES latin1")"
    expect "  or with another utf8" is_refused old_mode "$(later "ALTER TABLE b CHARSET utf8" "old_mode = ''")"
    expect "  or other defaults" is_refused explicit_defaults "$(later "ALTER TABLE b ADD t TIMESTAMP" "explicit_defaults_for_timestamp = 0")"
    expect "it works when it is prepared again" run $node "PREPARE s FROM 'ALTER TABLE b CHARSET utf8'; SET old_mode = '';
        PREPARE s FROM 'ALTER TABLE b CHARSET utf8'; EXECUTE s; SET old_mode = DEFAULT; ALTER TABLE b CHARSET utf8"
    expect "a view whose meaning stays is accepted" run $node "$(later "CREATE VIEW v AS SELECT CONCAT(c, 'a') c FROM t" "sql_mode = ANSI, NAMES latin1")"
    must at_once $node "CREATE PROCEDURE dynamic(changes BOOL) BEGIN PREPARE s FROM 'CREATE OR REPLACE TABLE p (r REAL)';
        IF changes THEN SET sql_mode = REAL_AS_FLOAT; END IF; EXECUTE s; END"
    expect "a procedure prepares DDL" run $node "CALL dynamic(FALSE)"
    run $node "CALL dynamic(TRUE)" 2>/dev/null # refused without patches
    expect "  and cannot make the nodes differ" both "SHOW CREATE TABLE p" double

    must run $node "SET old_mode = ''; CREATE VIEW wide AS SELECT CONVERT(c USING utf8) FROM t;
        CREATE FUNCTION f() RETURNS TEXT CHARSET utf8 DETERMINISTIC RETURN CONVERT('ä' USING utf8) COLLATE utf8mb4_bin;
        CREATE PROCEDURE q(a TEXT CHARSET utf8 COLLATE utf8mb4_bin) DO 1; CREATE SEQUENCE n INCREMENT BY 0 CHARSET utf8;
        CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW SET @a = _utf8 X'F09F9880';
        CREATE EVENT e ON SCHEDULE EVERY 1 YEAR DISABLE DO DO _utf8 X'F09F9880'"
    expect "utf8 in a view is its session's" both "SELECT * FROM wide" 😀
    expect "  and names its column alike" both "SHOW COLUMNS FROM wide" "USING utf8)"
    expect "  also in stored programs" both "SELECT name, returns, param_list, body FROM mysql.proc WHERE db = '$db'" utf8mb4
    expect "  and a sequence" both "SELECT table_collation FROM information_schema.tables WHERE table_schema = '$db' AND table_name = 'n'" utf8mb4
    must run $node "CREATE VIEW narrow AS SELECT CONVERT(c USING utf8) c FROM t"
    expect "the next view has the default again" both "SELECT * FROM narrow" "?"
done
for node in 1 2; do
    expect "node$node is Synced" node_is_synced $node
    expect_same "  and reports nothing" "[] []" "$(status $node lockstep_ddl_mismatches) $(status $node lockstep_ddl_differences)"
done
