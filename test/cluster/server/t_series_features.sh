# What MariaDB 12.3 has added works across the nodes: split row events, DML behind WITH, triggers with several events, a change of
# the session's account, foreign keys with equal names, the levels of read_only, and appliers that try again.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/lib/backup.sh
. "$(dirname "$0")/lib/backup.sh"
test_begin
[[ $(mariadbd --no-defaults --help --verbose 2>/dev/null) = *binlog-row-event-fragment-threshold* ]] || test_skip "it needs MariaDB 12.3"
NODE_CNF+=$'\nbinlog-row-event-fragment-threshold=1024\nwsrep-applier-retry-count=2'
must cluster_start 2
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE big (id INT PRIMARY KEY, b LONGBLOB); CREATE TABLE seen (id SERIAL, what TEXT);
    CREATE TABLE day (id INT PRIMARY KEY, b BLOB, at TIMESTAMP, d DATE AS (DATE(at)) VIRTUAL, KEY (d));
    CREATE TRIGGER both_kinds AFTER INSERT OR UPDATE ON big FOR EACH ROW INSERT INTO seen (what) VALUES (IF(INSERTING, 'new', 'changed'));
    CREATE USER other@localhost; GRANT ALL ON t.* TO other@localhost"

from=$(status 1 wsrep_last_committed)
must sql 1 "USE t; BEGIN; INSERT INTO big VALUES (1, REPEAT('a', 100000)), (2, REPEAT('b', 5000)); UPDATE big SET b = CONCAT(b, 'c');
    INSERT INTO day (id, b, at) VALUES (1, REPEAT('d', 9000), '2020-01-01 12:00'); COMMIT"
expect "rows above the threshold reach the other node, and a trigger with two events runs once" tables_equal "1 2" t.big t.seen t.day
expect "  the log shows them as rows" ctl_exits 0 1 log show $((from + 1))
expect "  with their values" ctl_said aaaaaaaa
if [ "${PATCHES:-}" != no ]; then
    must sql 1 "SET wsrep_trx_fragment_size = 4000; INSERT INTO t.big SELECT seq, REPEAT('e', 3000) FROM t.seq_10_to_20"
    expect "  so do those of a stream" tables_equal "1 2" t.big t.seen
fi

must sql 1 "USE t; WITH c AS (SELECT 1 AS id) UPDATE big JOIN c USING (id) SET b = UUID();
    WITH c AS (SELECT 2 AS id) DELETE FROM big WHERE id IN (SELECT id FROM c)"
expect "UPDATE and DELETE behind WITH are replicated" tables_equal "1 2" t.big t.seen

must sql 1 "USE t; CREATE TABLE w (id INT PRIMARY KEY, n INT, g INT AS (n + 1), s INT AS (n + 2) STORED, b BLOB, KEY (g), UNIQUE (b));
    CREATE TABLE h (id INT PRIMARY KEY, g INT AS (id + 1)) WITH SYSTEM VERSIONING; INSERT INTO h (id) VALUES (1);
    INSERT INTO w (id, n, b) VALUES (1, 1, 'a')"
expect "rows without their generated columns count as whole" sql 1 "USE t; UPDATE w SET id = 2; UPDATE w SET n = 5, b = 'b'; UPDATE h SET id = 2"
expect_same "  and the other node's indexes follow" "2 OK" "$(sql 2 "SET wsrep_sync_wait = 15; SELECT id FROM t.w FORCE INDEX (g) WHERE g = 6;
    CHECK TABLE t.w EXTENDED" | awk '{ print $NF }' | xargs)"
expect "  also that of the hash" refused 1062 2 "INSERT INTO t.w (id, b) VALUES (3, 'b')"
expect "a row without a plain column is still refused" refused 1180 1 "SET binlog_row_image = MINIMAL; UPDATE t.w SET id = 4"

if has_patches; then
    must sql 1 "USE t; CREATE TABLE fired (id INT PRIMARY KEY, v INT); CREATE TABLE kinds (id SERIAL, kind CHAR(1));
        CREATE TRIGGER notes AFTER INSERT OR UPDATE OR DELETE ON fired FOR EACH ROW
        SET @kind = CASE WHEN INSERTING THEN 'i' WHEN UPDATING THEN 'u' WHEN DELETING THEN 'd' ELSE '?' END"
    must session_open opener 1
    must session opener "SELECT * FROM t.fired"
    for i in 1 2; do
        for write in "INSERT INTO t.fired VALUES (1, 0)" "UPDATE t.fired SET v = 1" "DELETE FROM t.fired"; do
            must sql $i "$write; INSERT INTO t.kinds (kind) VALUES (@kind)"
        done
    done
    expect_same "a trigger knows its event, whichever connection has opened the table" iudiud \
        "$(sql 2 "SELECT GROUP_CONCAT(kind ORDER BY id SEPARATOR '') FROM t.kinds")"

    for write in "CREATE TABLE t.kept (id INT PRIMARY KEY)" "INSERT INTO t.kept VALUES (1)"; do
        must sql 2 "SET GLOBAL read_only = NO_LOCK_NO_ADMIN"
        must sql 1 "$write"
        expect "the highest level of read_only does not stop $write" tables_equal "1 2" t.kept
        expect_same "  the node has the next lower one" NO_LOCK "$(sql 2 "SELECT @@read_only")"
    done
    expect "  and says so" log_says 2 "Refusing read_only=NO_LOCK_NO_ADMIN"
    must sql 2 "SET GLOBAL read_only = NO_LOCK_NO_ADMIN; CREATE USER late"
    expect "a statement that this node has replicated is on the other one" sql 1 "DROP USER late"
    must sql 2 "SET GLOBAL read_only = OFF"
fi

must sql 1 "USE t; CREATE TABLE parent (id INT PRIMARY KEY); CREATE TABLE one (id INT PRIMARY KEY REFERENCES parent (id));
    CREATE TABLE two (id INT PRIMARY KEY REFERENCES parent (id))"
must backs_up 0 1
must sql 1 "DROP TABLE t.two"
dropped=$(status 1 wsrep_last_committed)
must archive_all 1
must exits_with 0 connected 1 restore "$LS_WORK/archive" --before "$dropped" --yes --replace --table t.one --table t.two
expect_same "restored foreign keys keep their equal names" 1,1 "$(sql 2 "SET wsrep_sync_wait = 15;
    SELECT GROUP_CONCAT(CONSTRAINT_NAME) FROM information_schema.REFERENTIAL_CONSTRAINTS WHERE CONSTRAINT_SCHEMA = 't'")"

must session_open a 1
expect_same "a session takes a named lock" 1 "$(session a "SELECT GET_LOCK('mine', 5)")"
expect_silent "it changes its account" session a "SET SESSION AUTHORIZATION other@localhost"
expect_same "  which frees the lock on the other node" 1 "$(sql 2 "SELECT GET_LOCK('mine', 10)")"
expect_silent "it writes as that account" session a "INSERT INTO t.big VALUES (3, CURRENT_USER); CREATE VIEW t.v AS SELECT 1"
expect_same "  and the other node has both" $'other@localhost\tother@localhost' "$(sql 2 "SET wsrep_sync_wait = 15;
    SELECT b, (SELECT DEFINER FROM information_schema.VIEWS WHERE TABLE_NAME = 'v') FROM t.big WHERE id = 3")"
expect "the cluster is healthy" eventually ctl_exits 0 1 status
