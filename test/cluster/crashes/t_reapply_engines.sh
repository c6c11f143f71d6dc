# With log_bin, a write-set has the rows that a trigger writes outside InnoDB. They outlast a crash that takes the commit out of
# InnoDB. The nodes start all the same, and have each row once.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
NODE_CNF="log-bin=bin
log-slave-updates"
other_engines keep
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE d; USE d; CREATE TABLE t (id INT PRIMARY KEY);
    CREATE TABLE keyed (id INT PRIMARY KEY) ENGINE=MyISAM; CREATE TABLE keyless (id INT) ENGINE=MyISAM;
    CREATE TABLE aria (id INT) ENGINE=Aria TRANSACTIONAL=0; CREATE TABLE total (id INT PRIMARY KEY, n INT) ENGINE=MyISAM;
    CREATE TRIGGER a AFTER INSERT ON t FOR EACH ROW INSERT INTO keyed VALUES (NEW.id);
    CREATE TRIGGER b AFTER INSERT ON t FOR EACH ROW INSERT INTO keyless VALUES (NEW.id), (NEW.id);
    CREATE TRIGGER c AFTER INSERT ON t FOR EACH ROW INSERT INTO aria VALUES (NEW.id);
    CREATE TRIGGER d AFTER INSERT ON t FOR EACH ROW INSERT INTO total VALUES (1, 1) ON DUPLICATE KEY UPDATE n = n + 1;
    INSERT INTO t VALUES (1)"

rows() {
    sql "$1" "SET wsrep_sync_wait = 1; USE d; $(printf 'SELECT GROUP_CONCAT(id ORDER BY id) FROM %s;' t keyed keyless aria)
        SELECT n FROM total" | xargs
}
is_unmarked() { ! grep -q '^ddl:' "$(node_dir "$1")/data/grastate.dat"; }
signal_all() { kill "-$1" "$(node_pid 1)" "$(node_pid 2)"; }
copy_innodb() { rsync -a --ignore-times --include '*/' --include 'ib*' --include 'undo*' --include '*.ibd' --exclude '*' "$1/" "$2/"; }

# InnoDB's files are put back, as if the crash had come just before its commit.
for i in 1 2; do
    expect_same "node$i has the trigger's rows" "1 1 1,1 1 1" "$(rows "$i")"
    must wait_until 30 is_unmarked "$i"
    must sql "$i" "SET GLOBAL innodb_flush_log_at_trx_commit = 2; FLUSH LOCAL ENGINE LOGS; SET GLOBAL innodb_flush_log_at_trx_commit = 0"
done
signal_all STOP
for i in 1 2; do must copy_innodb "$(node_dir "$i")/data" "$(node_dir "$i")/before"; done
signal_all CONT
must wait_until 60 tables_equal "1 2" d.t
must sql 1 "INSERT INTO d.t VALUES (2)"
must rows 2 >/dev/null
signal_all KILL
log_mark 1 2
for i in 1 2; do
    node_kill "$i"
    must copy_innodb "$(node_dir "$i")/before" "$(node_dir "$i")/data"
    node_launch "$i"
done
for i in 1 2; do must node_wait "$i"; done
for i in 1 2; do
    expect_same "node$i has each row once" "1,2 1,2 1,1,2,2 1,2 2" "$(rows "$i")"
    expect_same "  and is strict again" STRICT "$(sql "$i" "SELECT @@slave_exec_mode")"
done
expect "no node has needed an SST" came_back_by_ist 1 2
