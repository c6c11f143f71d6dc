# shellcheck shell=bash
# A returning node keeps what only it has, however slow its IST is. A tablespace that is imported while DDL runs stands for all
# data that no node can know to be its own.
SST=mariabackup
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
NODE_OPTIONS="$NODE_OPTIONS;rejoin.apply_rate=1;rejoin.copy_rate=100M"
must cluster_start 3
must sql 1 "CREATE DATABASE t; CREATE TABLE t.n (id INT PRIMARY KEY, n INT); INSERT INTO t.n SELECT seq, 0 FROM t.seq_1_to_500;
    CREATE TABLE t.imported LIKE t.n; CREATE TABLE t.exported LIKE t.n; INSERT INTO t.exported VALUES (1, 1)"
data=$(node_dir 3)/data

must sql 3 "FLUSH TABLES t.exported FOR EXPORT; system cp -p $data/t/exported.ibd $LS_WORK; UNLOCK TABLES;
    SET wsrep_on = OFF; ALTER TABLE t.imported DISCARD TABLESPACE"
sql 3 "LOCK TABLES t.n READ; SELECT SLEEP(8); UNLOCK TABLES" >/dev/null &
locker=$!
shows() { [ "$(sql 3 "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE state = '$1'")" = 1 ]; }
must wait_until 30 shows "User sleep"
sql 1 "ALTER TABLE t.n ADD x INT" &
ddl=$!
must wait_until 30 shows "Waiting for table metadata lock"
must cp -p "$LS_WORK/exported.ibd" "$data/t/imported.ibd"
must wait "$locker" "$ddl"
must sql 3 "SET wsrep_on = OFF; ALTER TABLE t.imported IMPORT TABLESPACE"

must node_stop 3
must sql 1 "UPDATE t.n SET n = n + 1"
log_mark 3
must node_start 3
expect "it takes the IST" came_back_by_ist 3
expect_same "the imported row is there" 1 "$(sql 3 "SELECT id FROM t.imported")"
expect "the replicated rows are the same" tables_equal "1 2 3" t.n
expect "it says that an SST would be faster, and what that costs" log_adds 3 "Whatever only this node has is then lost"
