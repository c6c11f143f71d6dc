# A backup and an SST have the rows that an open transaction's trigger has written outside InnoDB, and the log brings them again. The
# joiner and a restore have each row once.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
NODE_CNF="log-bin=bin
log-slave-updates"
SST=${METHOD:-mariabackup} START_TIMEOUT=90
other_engines keep
test_begin
must cluster_prepare 3
must node_start 1 --wsrep-new-cluster
must node_start 3
must sql 1 "CREATE DATABASE d; USE d; CREATE TABLE t (id INT PRIMARY KEY);
    CREATE TABLE keyed (id INT PRIMARY KEY) ENGINE=MyISAM; CREATE TABLE keyless (id INT) ENGINE=MyISAM;
    CREATE TRIGGER a AFTER INSERT ON t FOR EACH ROW INSERT INTO keyed VALUES (NEW.id);
    CREATE TRIGGER b AFTER INSERT ON t FOR EACH ROW INSERT INTO keyless VALUES (0);
    INSERT INTO t VALUES (1)"

rows() { sql "$1" "SET wsrep_sync_wait = 1; USE d; $(printf 'SELECT GROUP_CONCAT(id ORDER BY id) FROM %s;' t keyed keyless)" | xargs; }

session_open open 1
must is_silent session open "BEGIN; INSERT INTO d.t VALUES (2)"
must backs_up 0 1
must node_start 2 --wsrep-sst-donor=node1
must sql 1 "INSERT INTO d.t VALUES (3)"
must is_silent session open COMMIT
# The next one is open only during a later snapshot, which nobody has copied.
must is_silent session open "BEGIN; INSERT INTO d.t VALUES (4)"
must sql 1 "BACKUP STAGE START; BACKUP STAGE BLOCK_COMMIT; BACKUP STAGE END"
must is_silent session open COMMIT
all="1,2,3,4 1,2,3,4 0,0,0,0"
for i in 1 2 3; do expect_same "node$i has each row once" "$all" "$(rows "$i")"; done
expect_same "the joiner is strict again" STRICT "$(sql 2 "SELECT @@slave_exec_mode")"
expect_same "  and names the table without a key, once" 1 "$(grep -c 'in .d...keyless. already.*lockstepctl verify' "$(node_log 2)")"

archive_all 1
must restores_to 0 4 --to latest
expect "the restore names it too" grep -q 'wrote to .d...keyless. was open' "$LS_WORK/ctl.err"
must node_start 4 --wsrep-new-cluster
expect_same "  and has each row once" "$all" "$(rows 4)"
