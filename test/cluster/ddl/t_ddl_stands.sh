# shellcheck shell=bash
# DDL that has had its OK is not taken back when most nodes fail it for a local reason. They execute it again, or leave if their
# servers cannot take its seqno back.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
ignoring_ddl_errors
must cluster_start 3
must sql 1 "CREATE DATABASE t; CREATE DATABASE beat; USE t; CREATE TABLE beat.b (id INT AUTO_INCREMENT PRIMARY KEY);
    CREATE TABLE full (id INT PRIMARY KEY); INSERT INTO full VALUES (1); CREATE TABLE old (id INT PRIMARY KEY);
    CREATE TABLE gone (id INT PRIMARY KEY); CREATE TABLE parts (id INT PRIMARY KEY) PARTITION BY RANGE (id) (PARTITION a VALUES LESS THAN (5))"
must tables_equal "1 2 3" t.full t.parts

set_mode() { chmod "$1" "$(node_dir 2)/data/t" "$(node_dir 3)/data/t"; }
has_failed() { log_adds "$1" "It is applied again|Leaving cluster|a majority has the same error"; }
everywhere() { local i && for i in 1 2 3; do sql_within 60 $i "SET wsrep_sync_wait = 15; USE t; $1" 2>&1; done | xargs -d '\n'; }
count() { echo "SELECT COUNT(*) FROM information_schema.$1 WHERE TABLE_SCHEMA = 't' AND $2"; }
waits() { log_says "$1" "cannot be applied yet"; }

if [ "${PATCHES:-}" = no ]; then
    must set_mode a-w
    expect "TRUNCATE gets its OK" sql 1 "TRUNCATE t.full"
    expect "  the nodes that could not execute it wait" wait_until 30 eval 'waits 2 && waits 3'
    must set_mode u+w
    expect_same "  and then it takes effect on all nodes" "0 0 0" "$(everywhere "SELECT COUNT(*) FROM full")"
    expect "no node has left" cluster_has_size 1 3
    exit 0
fi

has_long_pause() { [ "$(tail -n +$((LS_MARK[$1] + 1)) "$(node_log "$1")" | grep -c " apply failed: ")" -ge 6 ]; }
end_fault() { set_mode u+w; }
# MariaDB goes on with ADD PARTITION when it has failed to write the new definition. If the later steps succeed, it deletes the
# table's .frm file, and the node rightly leaves. So that fault ends in the pause of 3 s after the sixth attempt.
end_fault_between_attempts() { wait_until 30 eval 'has_long_pause 2 && has_long_pause 3' && end_fault; }

# stands STATEMENT QUERY VALUE [END]
stands() {
    log_mark 2 3
    must set_mode a-w
    expect "$1 gets its OK" sql 1 "USE t; $1"
    must wait_until 30 eval 'has_failed 2 && has_failed 3'
    must "${4:-end_fault}"
    expect_same "  and takes effect on all nodes" "$3 $3 $3" "$(everywhere "$2")"
    must sql 2 "INSERT INTO beat.b VALUES ()"
    must tables_equal "1 2 3" beat.b
}
stands "TRUNCATE full" "SELECT COUNT(*) FROM full" 0
for i in 1 2 3; do must sql $i "SET GLOBAL wsrep_ignore_apply_errors = 3"; done
must sql 1 "INSERT INTO t.full VALUES (1)"
stands "TRUNCATE full" "SELECT COUNT(*) FROM full" 0
stands "RENAME TABLE old TO new" "SELECT COUNT(*) FROM new" 0
stands "CREATE VIEW v AS SELECT 7" "SELECT * FROM v" 7
stands "CREATE TRIGGER g BEFORE INSERT ON new FOR EACH ROW SET NEW.id = 1" "SELECT COUNT(*) FROM information_schema.TRIGGERS WHERE TRIGGER_NAME = 'g'" 1
stands "ALTER TABLE parts ADD PARTITION (PARTITION b VALUES LESS THAN (9))" "$(count PARTITIONS "TABLE_NAME = 'parts'")" 2 end_fault_between_attempts
stands "CREATE OR REPLACE TABLE fresh (n INT)" "SELECT COUNT(n) FROM fresh" 0
stands "DROP VIEW v" "$(count TABLES "TABLE_NAME = 'v'")" 0
stands "DROP TABLE gone" "$(count TABLES "TABLE_NAME = 'gone'")" 0
expect "no node has left" cluster_has_size 1 3
