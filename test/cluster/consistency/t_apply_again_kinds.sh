# shellcheck shell=bash
# Each kind of write-set is applied exactly once after a shortage of space: rows outside InnoDB, CREATE TABLE ... SELECT, fragments, a
# replay. An error of the data still goes to the vote afterwards.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/apply_again.sh"
other_engines keep
test_begin
must cluster_start_with_tmpdirs
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE b (id INT PRIMARY KEY, b LONGBLOB); CREATE TABLE k (id INT PRIMARY KEY, n INT);
    CREATE TABLE held (id INT PRIMARY KEY); INSERT INTO k VALUES (1, 0);
    CREATE TABLE with_keyed (id INT PRIMARY KEY); CREATE TABLE keyed (id INT PRIMARY KEY) ENGINE = MyISAM;
    CREATE TABLE with_keyless (id INT PRIMARY KEY); CREATE TABLE keyless (id INT) ENGINE = MyISAM;
    CREATE TRIGGER a AFTER INSERT ON with_keyed FOR EACH ROW INSERT INTO keyed VALUES (NEW.id);
    CREATE TRIGGER b AFTER INSERT ON with_keyless FOR EACH ROW INSERT INTO keyless VALUES (0); INSERT INTO with_keyless VALUES (1)"
must tables_equal "1 2 3" t.b t.keyless

# recovers TEXT SQL TABLE...
recovers() {
    run_short "$2" 2 3
    must enlarge 2 3
    expect "$1" tables_equal "1 2 3" "${@:3}"
}
recovers "rows in MyISAM" "BEGIN; INSERT INTO t.with_keyed VALUES (1), (2); INSERT INTO t.b VALUES (1, $LARGE); COMMIT" t.b t.keyed t.with_keyed
logged() { mariadb-binlog -v "$(node_dir "$1")"/data/bin.?????? | grep -ac "### .* .t...$2.\$"; }
profile_has encryption || expect_same "  which the binary log has once" "2 2" "$(logged 2 keyed) $(logged 2 with_keyed)"
recovers "CREATE TABLE ... SELECT" "CREATE TABLE t.copy (PRIMARY KEY (id)) SELECT * FROM t.b" t.copy
recovers "a first fragment" "SET wsrep_trx_fragment_size = 1; BEGIN; INSERT INTO t.b VALUES (2, $LARGE); INSERT INTO t.k VALUES (2, 0); COMMIT" t.b t.k

# An earlier write-set waits for a table until the transaction is certified, and then needs a row that it has locked.
has_sent() { [ "$(status 1 wsrep_replicated)" -gt "$1" ]; }
must session_open writer 1
must session_open holder 1
must is_silent session writer "USE t; BEGIN; SELECT 1 FROM k WHERE id = 1 AND n < 0 LOCK IN SHARE MODE; INSERT INTO b VALUES (3, $LARGE)"
must is_silent session holder "SET wsrep_on = OFF; LOCK TABLES t.held READ"
must sql 2 "USE t; BEGIN; INSERT INTO held VALUES (1); UPDATE k SET n = 1 WHERE id = 1; COMMIT"
must wait_until 20 applier_waits_for_lock 1
sent=$(status 1 wsrep_replicated)
session_send writer COMMIT
must wait_until 20 has_sent "$sent"
must chmod 0 "${LS_DISK[1]}"
must is_silent session holder "UNLOCK TABLES"
expect "a replay waits for its tmpdir" wait_until 20 log_says 1 "It is applied again"
must chmod 777 "${LS_DISK[1]}"
expect "  and then commits" is_silent session_answer writer
expect "  on all nodes" tables_equal "1 2 3" t.b t.k
expect "there was no vote" eval '! log_says 1 "initiates vote"'

is_out() { [ "$(status "$1" wsrep_local_state_comment)" = Inconsistent ]; }
run_short "BEGIN; INSERT INTO t.with_keyless VALUES (2); INSERT INTO t.b VALUES (4, $LARGE); COMMIT" 3
expect "a node that could double a row without a key leaves" wait_until 30 is_out 3
expect "  without a vote" eval '! log_says 1 "initiates vote"'
must node_stop 3
must enlarge 3
must unlink_caches 1 2 3
must node_start 3
expect "  and its SST has the commit" tables_equal "1 2 3" t.b t.keyless

must sql 3 "SET wsrep_on = OFF, sql_log_bin = 0; INSERT INTO t.k VALUES (9, 9)"
run_short "BEGIN; INSERT INTO t.b VALUES (5, $LARGE); INSERT INTO t.k VALUES (9, 0); COMMIT" 3
must enlarge 3
expect "a duplicate behind the shortage goes to the vote" wait_until 30 log_says 1 "initiates vote"
expect "  and its node leaves" wait_until 30 is_out 3
