# shellcheck shell=bash
# Transaction ids are query ids, so a stream of node2 can have the id of a transaction on node1. DDL must end that stream
# on node1 whatever the local transaction is doing, and leave the local one alone.
# shellcheck source=test/cluster/lib/streams.sh
. "$(dirname "$0")/lib/streams.sh"
# shellcheck source=test/cluster/lib/digests.sh
. "$(dirname "$0")/lib/digests.sh"
test_begin
must with_plugin
must cluster_start 2
must streams_table
must sql 1 "CREATE TABLE t.own (i INT PRIMARY KEY, v INT NOT NULL DEFAULT 0); CREATE TABLE t.first (i INT PRIMARY KEY)"
must session_open here 1
must session_open there 2
must session_open holder 1
must session_open ddl 2
streaming="SET wsrep_trx_fragment_unit='rows', wsrep_trx_fragment_size=1"
must answers there "$streaming"
must answers here "SET wsrep_retry_autocommit=0"
query_id="SELECT QUERY_ID FROM information_schema.PROCESSLIST WHERE ID=CONNECTION_ID()"

# begin_as SESSION ID: begins a transaction with that id. Each statement takes one, also the end mark of a session.
begin_as() {
    local now filler
    verdict 1 >/dev/null && verdict 2 >/dev/null || return 1 # the comparison after DDL takes ids too
    now=$(session "$1" "$query_id") && [ $(($2 - now)) -gt 2 ] || return 1
    filler=$(yes 'DO 0;' | head -n $(($2 - now - 2)))
    [ "$(session "$1" "$filler BEGIN; $query_id")" = $(($2 + 1)) ]
}
next_id() { id=$(($( (sql 1 "$query_id" && sql 2 "$query_id") | sort -n | tail -n 1) + 600)); }
stream_as() {
    begin_as there "$1" && answers there "INSERT INTO t.s (trx, n) VALUES ('$1', 1), ('$1', 2)" &&
        wait_until 30 counts 2 1 "mysql.wsrep_streaming_log WHERE trx_id=$1"
}
# both_begin: `here` has an empty transaction, and `there` a stream on t.s, with the same id.
# The provider's own statements can take an id in between.
both_begin() {
    for _ in 1 2 3 4 5; do
        next_id && begin_as here "$id" && stream_as "$id" && return
        answers here ROLLBACK && answers there ROLLBACK || return 1
    done
    return 1
}
loses() { session "$1" COMMIT | grep -q '^ERROR 1213'; }
# stream_ends TEXT: node1 has finished the DDL. Nothing else works on a node that has not.
stream_ends() {
    say "  $1"
    must wait_until 30 counts 0 1 "information_schema.TABLES WHERE TABLE_NAME='s' AND TABLE_COMMENT<>'$id'"
    expect "the stream's client gets a deadlock error" loses there
}
alter() { sql "$1" "ALTER TABLE t.s COMMENT '$id'"; }

must both_begin
must answers here "INSERT INTO t.own (i) VALUES (1)"
must alter 1
stream_ends "an open transaction on another table"
expect "it commits" answers here COMMIT
expect "on both nodes" counts 1 "1 2" "t.own WHERE i=1"

must answers here "$streaming"
must both_begin
must answers here "INSERT INTO t.own (i) VALUES (2), (3)"
must wait_until 30 counts 4 2 "mysql.wsrep_streaming_log WHERE trx_id=$id"
must alter 2
stream_ends "a stream on another table"
expect "it commits" answers here "INSERT INTO t.own (i) VALUES (4); COMMIT"
expect "whole, on both nodes" counts 3 "1 2" "t.own WHERE i IN (2, 3, 4)"
must answers here "SET wsrep_trx_fragment_size=0"

next_id
must stream_as "$id"
must alter 2
stream_ends "a transaction that gets the id later"
must begin_as here "$id"
must answers here "SELECT 1 FROM t.own WHERE i=0; ROLLBACK"
expect_same "none of them has lost a conflict" '{}' "$(status 1 lockstep_conflict_table)"

# behind_ddl STATEMENT: `here` commits behind DDL that has yet to meet the stream on node1.
behind_ddl() {
    local sent
    sent=$(status 1 wsrep_replicated)
    answers holder "LOCK TABLES t.first READ" && answers ddl "$1" || return 1
    wait_until 30 applier_waits_for_lock 1 || return 1
    session_send here COMMIT
    wait_until 30 eval "[ \"\$(status 1 wsrep_replicated)\" -gt $sent ]" && answers holder "UNLOCK TABLES"
}
must sql 1 "CREATE TABLE t.third (i INT PRIMARY KEY)"
renames="RENAME TABLE t.first TO t.tmp, t.tmp TO t.first, t.s TO t.tmp, t.tmp TO t.s"

must both_begin
must answers here "INSERT INTO t.own (i) VALUES (5)"
must behind_ddl "$renames"
expect_silent "a certified transaction commits behind the DDL" session_answer here
expect_same "without a replay" 0 "$(status 1 wsrep_local_replays)"
expect "the stream's client gets a deadlock error" loses there

must both_begin
must answers here "INSERT INTO t.third VALUES (1)"
must behind_ddl "$renames, t.third TO t.tmp, t.tmp TO t.third"
must eval "session_answer here | grep -q '^ERROR 1213'"
expect_same "a transaction fails certification behind the DDL" 1 "$(status 1 wsrep_local_cert_failures)"
expect "the stream's client gets a deadlock error" loses there

must both_begin
must answers here "UPDATE t.own SET v=1 WHERE i=1"
must sql 2 "UPDATE t.own SET v=2 WHERE i=1"
must wait_until 30 counts 1 1 "t.own WHERE v=2"
must alter 2
stream_ends "an idle transaction that is aborted already"
expect "its client gets a deadlock error" loses here

must both_begin
must answers here "INSERT INTO t.s (trx, n) VALUES ('here', 1)"
must alter 2
stream_ends "an open transaction on the same table"
expect "it is aborted too" loses here

expect "no row of the aborted transactions is left" counts 0 "1 2" t.s
expect "the other table is equal" tables_equal "1 2" t.own
streams_are_over "1 2"
