# shellcheck shell=bash
# What the tests of streaming replication share. Their table is t.s: rows (trx, n) of whole transactions.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"

# needs_streams: after test_begin.
needs_streams() { [ "${PATCHES:-}" != no ] || test_skip "a node without patches does not stream"; }

streams_table() {
    needs_streams
    sql 1 "CREATE DATABASE t; CREATE TABLE t.s (trx VARCHAR(40), n INT, v INT NOT NULL DEFAULT 0, PRIMARY KEY (trx, n))"
}

# answers SESSION STATEMENT: it gives neither rows nor an error.
answers() { is_silent session "$1" "$2"; }

# gets_deadlock SESSION: the statement that it has sent ends with error 1213.
gets_deadlock() { [[ $(session_answer "$1") == "ERROR 1213 "* ]]; }

STREAM_ROWS="SET wsrep_trx_fragment_unit='rows', wsrep_trx_fragment_size=1"

# stream_open NAME NODE: a session of that name whose transaction has streamed three rows.
stream_open() {
    session_open "$1" "$2" &&
        answers "$1" "$STREAM_ROWS; BEGIN;
            INSERT INTO t.s (trx, n) VALUES ('$1', 1), ('$1', 2), ('$1', 3)"
}

# stream_finish NAME: sends two more rows, the last one with the commit fragment. session_answer has the result.
stream_finish() {
    answers "$1" "INSERT INTO t.s (trx, n) VALUES ('$1', 4); SET wsrep_trx_fragment_size=100;
        INSERT INTO t.s (trx, n) VALUES ('$1', 5)"
}

# counts N "NODE..." FROM: so many rows on each of them, after all that is ordered.
counts() {
    local i found
    for i in $2; do
        found=$(sql "$i" "SET wsrep_sync_wait=1; SELECT COUNT(*) FROM $3")
        [ "$found" = "$1" ] || return 1
    done
}

has_rows() { counts "$2" "$3" "t.s WHERE trx='$1'"; }
has_fragments() { counts "$1" "$2" mysql.wsrep_streaming_log; }

# streams_are_over "NODE...": equal tables, no fragment stored, no transaction open, no warning of a lost stream.
streams_are_over() {
    local i
    expect "the streaming log is empty" wait_until 30 has_fragments 0 "$1"
    expect "no transaction holds a lock" wait_until 30 counts 0 "$1" \
        "information_schema.innodb_trx WHERE trx_rows_locked > 0 OR trx_rows_modified > 0"
    expect "the same rows everywhere" tables_equal "$1" t.s
    for i in $1; do
        expect_same "node$i has no open transaction" 0 "$(status "$i" wsrep_open_transactions)"
    done
}
