# A restore runs no finished event again, and judges statements by the cluster's settings, such as skip_name_resolve.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
without_switch
test_begin
must cluster_start 1
events() { sql "$1" "SELECT name, status FROM mysql.event WHERE db = 't' ORDER BY 1" | xargs; }
has_run() { [ "$(sql 1 "SELECT COUNT(*) FROM t.runs")" = "$1" ]; }
keep="ON COMPLETION PRESERVE DO INSERT INTO t.runs VALUES ()"
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE runs (id SERIAL); SET GLOBAL event_scheduler = OFF, GLOBAL histogram_size = 6, GLOBAL histogram_type = DOUBLE_PREC_HB;
    CREATE EVENT early ON SCHEDULE AT NOW() + INTERVAL 1 SECOND $keep; CREATE EVENT pending ON SCHEDULE AT NOW() + INTERVAL 1 DAY $keep"
must backs_up 0 1
must sql 1 "USE t; SET GLOBAL event_scheduler = ON; CREATE EVENT moved ON SCHEDULE AT NOW() + INTERVAL 1 SECOND $keep;
    CREATE EVENT series ON SCHEDULE EVERY 1 DAY STARTS NOW() + INTERVAL 1 SECOND ENDS NOW() + INTERVAL 2 SECOND $keep"
must eventually has_run 3
must sql 1 "DO SLEEP(1); ALTER EVENT t.moved ON SCHEDULE AT NOW() + INTERVAL 1 DAY ON COMPLETION PRESERVE;
    CREATE EVENT t.late ON SCHEDULE AT NOW() + INTERVAL 1 SECOND $keep"
must eventually has_run 4
must archive_all 1
must restores_to 0 2 --to latest
expect "the restore names a finished event" ctl_said "The event t.late is disabled"
must node_start 2 --wsrep-new-cluster --event-scheduler=OFF
expect_same "only the pending event is enabled, as in the cluster" \
    "early DISABLED late DISABLED moved DISABLED pending ENABLED series DISABLED" "$(events 1)"
expect_same "and so in the restored database" "$(events 1)" "$(events 2)"
expect_same "no event has run again" 4 "$(sql 2 "SET GLOBAL event_scheduler = ON; DO SLEEP(1); SELECT COUNT(*) FROM t.runs")"

must sql 1 "CREATE USER app@web1 IDENTIFIED BY 'x'; FLUSH PRIVILEGES"
must refused 1133 1 "GRANT SELECT ON t.* TO app@web1"
must sql 1 "CREATE TABLE t.n (id INT PRIMARY KEY, n INT); INSERT INTO t.n SELECT seq, seq % 9 FROM t.seq_1_to_99; ANALYZE TABLE t.n PERSISTENT FOR ALL"
must archive_all 1
expect "a statement that the settings have refused fails again" restores_to 0 2 --to latest
must node_start 2 --wsrep-new-cluster
expect_same "it grants nothing, and a histogram has the cluster's size" "0 6" \
    "$(sql 2 "SELECT COUNT(*) FROM mysql.db WHERE host = 'web1'; SELECT hist_size FROM mysql.column_stats WHERE column_name = 'n'" | xargs)"
