# shellcheck shell=bash
# A write-set is applied again only if its first attempt has left nothing that the second could get wrong.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/apply_again.sh"
other_engines keep
test_begin
[ "${PATCHES:-}" != no ] || test_skip "a node without patches waits for the space before its first attempt"
must cluster_start_with_tmpdirs
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE b (id INT PRIMARY KEY, b LONGBLOB); CREATE TABLE k (id INT PRIMARY KEY);
    CREATE TABLE filler (id INT PRIMARY KEY); CREATE TABLE mover LIKE filler; CREATE TABLE slots (slot INT PRIMARY KEY, v INT) ENGINE = MyISAM;
    CREATE TRIGGER fills AFTER INSERT ON filler FOR EACH ROW INSERT INTO slots VALUES (NEW.id, 10 * NEW.id); INSERT INTO filler VALUES (1), (2);
    CREATE TRIGGER removes AFTER INSERT ON mover FOR EACH ROW DELETE FROM slots WHERE slot = 2;
    CREATE TRIGGER moves AFTER INSERT ON mover FOR EACH ROW UPDATE slots SET slot = 2 WHERE slot = 1;
    CREATE TABLE large (id INT PRIMARY KEY, b LONGBLOB) ENGINE = MyISAM;
    CREATE TRIGGER spills AFTER INSERT ON mover FOR EACH ROW INSERT INTO large VALUES (1, $LARGE)"
must tables_equal "1 2 3" t.slots
is_out() { [ "$(status "$1" wsrep_local_state_comment)" = Inconsistent ]; }

run_short "INSERT INTO t.mover VALUES (1)" 3
must enlarge 3
expect "a node that has moved a MyISAM row leaves" wait_until 15 is_out 3
expect "  without a vote" eval '! log_says 1 "initiates vote"'
must node_stop 3
must unlink_caches 1 2 3
must node_start 3
expect_same "  and then has that row" $'2\t10' "$(sql 3 "SELECT * FROM t.slots")"

must link_caches 2
must resize 1m 2
log_mark 2
must client 1 <<<"SET binlog_format = STATEMENT; BEGIN; INSERT INTO t.k VALUES (1); INSERT INTO t.b VALUES (2, '$(printf '%02000000d' 0)'); COMMIT"
must wait_until 30 log_adds 2 "No space left on device"
must enlarge 2
expect "DML as text is applied again" tables_equal "1 2 3" t.b t.k
