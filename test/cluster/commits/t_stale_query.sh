# An INSERT with a cached value of a sequence has its annotation after its rows, and the applier keeps that as its query (trap 43).
# The write-set's freed memory appears neither in the process list nor in the binary log.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
without_switch
test_begin
NODE_CNF=$'log-bin=bin\nlog-slave-updates\nwsrep-slave-threads=1'
must cluster_start 2
must sql 1 "CREATE DATABASE d; USE d; CREATE SEQUENCE s INCREMENT 0; CREATE TABLE t (id INT PRIMARY KEY DEFAULT NEXTVAL(s), v INT);
    INSERT INTO t (v) VALUES (0)"

applied() { sql 2 "SET wsrep_sync_wait = 15; DO (SELECT COUNT(*) FROM d.t); $1"; }
is_idle() { [ "$(applied "SELECT COUNT(INFO_BINARY) FROM information_schema.PROCESSLIST WHERE USER = 'system user'")" = 0 ]; }
annotations() { applied "SHOW BINLOG EVENTS IN '$log'" | grep -a Annotate_rows | cut -f 6 | cat -v | paste -sd ';'; }

for fragment in 0 1; do
    log=$(applied "FLUSH LOCAL BINARY LOGS; SHOW MASTER STATUS" | cut -f 1)
    must sql 1 "SET wsrep_trx_fragment_size = $fragment; BEGIN; INSERT INTO d.t (v) VALUES (1); INSERT INTO d.t (v) VALUES (2); COMMIT"
    expect "with a fragment size of $fragment, the applier ends without a query" wait_until 10 is_idle
    must sql 1 "SET binlog_annotate_row_events = OFF; UPDATE d.t SET v = 3; SET binlog_annotate_row_events = ON; UPDATE d.t SET v = 4"
    expect_same "  and later rows have their own annotation, or none" "UPDATE d.t SET v = 4" "$(annotations)"
done
expect "the rows are equal" tables_equal "1 2" d.t
