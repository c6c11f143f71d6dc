# When an ordered write-set has to wait for a lock InnoDB ends who is in its way, but not who gets there a moment later: the
# server stood still then until innodb_lock_wait_timeout, 50 s, had it look again. Who is not ended at all shows when it does.
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE d; CREATE TABLE d.t (i INT PRIMARY KEY, c INT); INSERT INTO d.t VALUES (1, 0)"
must tables_equal "1 2" d.t
must session_open holder 1
session holder "SET wsrep_on=OFF; BEGIN; SELECT * FROM d.t FOR UPDATE"
must sql 2 "UPDATE d.t SET c = 1"
expect "it looks again after a moment" wait_until 15 log_says 1 "BF lock wait long"
expect_same "clients wait as long as they are told to" 50 "$(sql 1 "SELECT @@innodb_lock_wait_timeout")"
session holder "ROLLBACK"
expect "the write-set goes on when the lock is free" wait_until 10 tables_equal "1 2" d.t
