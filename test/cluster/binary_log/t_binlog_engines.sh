# A crash leaves a trigger's rows outside InnoDB, and takes their transaction out of InnoDB and the binary log. The node applies it
# again, and logs plain inserts: an asynchronous replica would stop at a delete or an update of rows that it never had.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/binlog.sh"
other_engines keep
test_begin
NODE_CNF=$BINLOG_CNF
must cluster_start 1
must sql 1 "CREATE DATABASE d; USE d; CREATE TABLE t (id INT PRIMARY KEY);
    CREATE TABLE keyed (id INT PRIMARY KEY) ENGINE=MyISAM; CREATE TABLE keyless (id INT) ENGINE=Aria TRANSACTIONAL=0;
    CREATE TABLE total (id INT PRIMARY KEY, n INT) ENGINE=MyISAM;
    CREATE TRIGGER a AFTER INSERT ON t FOR EACH ROW INSERT INTO keyed VALUES (NEW.id);
    CREATE TRIGGER b AFTER INSERT ON t FOR EACH ROW INSERT INTO keyless VALUES (NEW.id), (NEW.id);
    CREATE TRIGGER c AFTER INSERT ON t FOR EACH ROW INSERT INTO total VALUES (1, 1) ON DUPLICATE KEY UPDATE n = n + 1;
    INSERT INTO t VALUES (1)"
data=$(node_dir 1)/data before=$(node_dir 1)/before
is_unmarked() { ! grep -q '^ddl:' "$data/grastate.dat"; }
keep() { rsync -a --ignore-times --include '*/' "${@/#/--include=}" --exclude '*' "$data/" "$before/"; }

# Those files are put back as they were before the transaction. The second of its rows never reaches the table keyed.
must wait_until 30 is_unmarked
must sql 1 "SET GLOBAL innodb_flush_log_at_trx_commit = 2; FLUSH LOCAL ENGINE LOGS; SET GLOBAL innodb_flush_log_at_trx_commit = 0"
kill -STOP "$(node_pid 1)"
must keep 'ib*' 'undo*' '*.ibd' 'bin.*'
kill -CONT "$(node_pid 1)"
must sql 1 "INSERT INTO d.t VALUES (2), (3); SET wsrep_on = OFF; DELETE FROM d.keyed WHERE id = 3; FLUSH LOCAL TABLES"
node_kill 1
must rsync -a --ignore-times "$before/" "$data/"
must node_start 1

expect_same "the node has each row once" "1,2,3 1,2,3 1,1,2,2,3,3" \
    "$(sql 1 "$(printf 'SELECT GROUP_CONCAT(id ORDER BY id) FROM d.%s;' t keyed keyless)" | xargs)"
mariadb-binlog --no-defaults --read-from-remote-server --user=root --socket="$(node_dir 1)/sock" --verbose --to-last-log bin.000001 >"$LS_WORK/events"
logged() { sed -n "s/^### \([A-Z]*\) .*\`$1\`$/\1/p" "$LS_WORK/events" | sort | uniq -c | xargs; }
expect_same "a table with a key has only its inserts in the binary log" "3 INSERT" "$(logged keyed)"
expect_same "so has one without" "6 INSERT" "$(logged keyless)"
expect "a warning names the table whose updates may be missing" log_says 1 "transaction that were in .d...total. already"
