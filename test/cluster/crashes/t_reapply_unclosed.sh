# A crash leaves MyISAM tables unclosed, and under concurrent writers their headers lack the last rows. A node re-applies a trigger's
# rows to them all the same, also those of a streamed transaction, and ends with each row once.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
NODE_CNF="log-bin=bin
log-slave-updates"
other_engines keep
test_begin
must cluster_start 1
must sql 1 "CREATE DATABASE d; USE d; CREATE TABLE t (id INT PRIMARY KEY);
    CREATE TABLE keyed (id INT PRIMARY KEY) ENGINE=MyISAM; CREATE TABLE keyless (id INT) ENGINE=MyISAM;
    CREATE TRIGGER a AFTER INSERT ON t FOR EACH ROW INSERT INTO keyed VALUES (NEW.id);
    CREATE TRIGGER b AFTER INSERT ON t FOR EACH ROW INSERT INTO keyless VALUES (NEW.id);
    INSERT INTO t VALUES (1)"
data=$(node_dir 1)/data before=$(node_dir 1)/before

rows() { sql 1 "USE d; $(printf 'SELECT GROUP_CONCAT(id ORDER BY id) FROM %s;' t keyed keyless) SELECT COUNT(*) FROM keyless" | xargs; }
is_unmarked() { ! grep -q '^ddl:' "$data/grastate.dat"; }
keep() { rsync -a --ignore-times --include '*/' "${@/#/--include=}" --exclude '*' "$data/" "$before/"; }

# crash_after SQL: InnoDB's files are put back as they were before it, with whatever else was kept.
crash_after() {
    must wait_until 30 is_unmarked
    must sql 1 "SET GLOBAL innodb_flush_log_at_trx_commit = 2; FLUSH LOCAL ENGINE LOGS; SET GLOBAL innodb_flush_log_at_trx_commit = 0"
    kill -STOP "$(node_pid 1)"
    must keep 'ib*' 'undo*' '*.ibd'
    kill -CONT "$(node_pid 1)"
    must sql 1 "$1"
    node_kill 1
    must rsync -a --ignore-times --remove-source-files "$before/" "$data/"
    must node_start 1
}

must keep 'key*.MYI'
must sql 1 "INSERT INTO d.t VALUES (2), (3)"
crash_after "INSERT INTO d.t VALUES (4)"
expect_same "rows that the headers lacked are there once" "1,2,3,4 1,2,3,4 1,2,3,4 4" "$(rows)"
expect_same "  after a repair of both tables" 2 "$(grep -c "and this node has repaired it" "$(node_log 1)")"

must sql 1 "INSERT INTO d.t VALUES (5)"
crash_after "SET wsrep_trx_fragment_size = 1; INSERT INTO d.t VALUES (6)"
expect_same "so are those of a streamed transaction" "1,2,3,4,5,6 1,2,3,4,5,6 1,2,3,4,5,6 6" "$(rows)"
