# DDL is ordered just before the commit of a streaming transaction, and rolls it back through a table that it has not written.
# Its client gets error 1213, no node has its rows, and all nodes stay.
# shellcheck shell=bash source=test/cluster/lib/streams.sh
. "$(dirname "$0")/lib/streams.sh"
THREADS=1
test_begin
must with_plugin
must cluster_start 3
must streams_table
must sql 1 "USE t; CREATE TABLE held (id INT PRIMARY KEY AUTO_INCREMENT); CREATE TABLE other (id INT PRIMARY KEY, v INT);
    CREATE TABLE parent (id INT PRIMARY KEY, v INT);
    CREATE TABLE child (id INT PRIMARY KEY, parent INT, v INT, FOREIGN KEY (parent) REFERENCES parent (id));
    CREATE FUNCTION f() RETURNS INT DETERMINISTIC RETURN 1;
    INSERT INTO parent VALUES (1, 0); INSERT INTO child VALUES (1, NULL, 0)"

is_past() { [ "$(status 1 lockstep_ordered_seqno)" -gt "$1" ]; }

# race NAME STATEMENT DDL [LAST]: prints nothing, and leaves the answer to LAST (COMMIT) in `answer`. Node 1 applies the DDL only once
# it has ordered that statement's fragment.
race() {
    local seqno
    must tables_equal "1 2 3" t.s
    must stream_open "$1" 1
    must answers "$1" "$2"
    must session_open lock 1
    must answers lock "LOCK TABLES t.held WRITE"
    must sql 3 "INSERT INTO t.held VALUES (); $3"
    seqno=$(status 3 wsrep_last_committed)
    session_send "$1" "${4:-COMMIT}"
    must wait_until 30 is_past "$seqno"
    session_close lock
    answer=$(session_answer "$1")
    session_close "$1"
}

loses() {
    race "$@"
    expect "$1: the client gets 1213" grep -q '^ERROR 1213 ' <<<"$answer"
    must has_rows "$1" 0 "1 2 3"
}

loses upsert "INSERT INTO t.parent VALUES (1, 1) ON DUPLICATE KEY UPDATE v = v + 1" "CREATE INDEX i ON t.child (v)"
loses reader "SELECT COUNT(*) INTO @n FROM t.other" "CREATE INDEX i ON t.other (v)"
loses caller "SET @n = t.f()" "DROP FUNCTION t.f"
failures=$(status 1 wsrep_local_cert_failures)
loses middle "SELECT COUNT(*) INTO @n FROM t.other" "ALTER TABLE t.other ADD w INT" "INSERT INTO t.s (trx, n) VALUES ('middle', 4)"
expect_same "a fragment before the last fails certification too" $((failures + 1)) "$(status 1 wsrep_local_cert_failures)"
expect "certification has decided those" eval "! any_log_says 'vote on'"
loses child "UPDATE t.child SET v = 1" "ALTER TABLE t.parent ADD w INT"

race bystander "DO 0" "DROP INDEX i ON t.other; CREATE USER u"
expect_same "DDL on other tables lets it commit" "OK" "${answer:-OK}"
expect "  on all nodes" has_rows bystander 3 "1 2 3"
expect "all nodes stay" cluster_wait_size 3 1 2 3
expect "and are equal" tables_equal "1 2 3" t.parent t.child
streams_are_over "1 2 3"
