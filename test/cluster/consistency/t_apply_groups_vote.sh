# A group with a member that fails is taken back and applied singly. The vote is on that member's seqno, and a node that has grouped votes like
# one that has not.
# shellcheck shell=bash source=test/cluster/lib/groups.sh
. "$(dirname "$0")/lib/groups.sh"
needs_groups
test_begin
must groups_cluster
must sql 1 "CREATE TABLE t.ids (id INT PRIMARY KEY)"
alone() { sql "$1" "SELECT 1 FROM t.ids LIMIT 0; SET SESSION wsrep_on = OFF; $2"; }
is_out() { [ "$(status "$1" wsrep_cluster_status)" = Disconnected ]; }
rejoin() { node_stop "$1" && node_start "$1"; }

# backlog_with ID: 21 inserts around that one, whose seqno is then in $seqno.
backlog_with() {
    must client 1 < <(inserts t.ids $(($1 - 10)) "$1")
    seqno=$(status 1 wsrep_last_committed)
    must client 1 < <(inserts t.ids $(($1 + 1)) $(($1 + 10)))
}

must alone 3 "INSERT INTO t.ids VALUES (11)"
must hold 3
backlog_with 11
release 3
expect "the node that differs leaves" wait_until 30 is_out 3
expect "after it has taken a group back" log_says 3 "Seqnos $((seqno - 10)) to $((seqno + 10)) have failed as one transaction"
expect "the vote is on the member" log_says 1 "initiates vote on [-0-9a-f]*:$seqno,"
expect_same "the earlier members are committed, and no later one" 11 \
    "$(sql 3 "SET wsrep_on = OFF; SELECT COUNT(*) FROM t.ids")"
expect_same "the server's only copy is the member's" "${seqno}_v2.log" "$(cd "$(node_dir 3)/data" && printf '%s\n' GRA_* | cut -d _ -f 3-)"
must rejoin 3

# Node2 and node3 have the same error, and outvote the origin.
must sql 2 "SET GLOBAL wsrep_provider_options = 'apply.groups=no'"
for i in 2 3; do must alone "$i" "INSERT INTO t.ids VALUES (111)"; done
must hold 2 3
backlog_with 111
release 2 3
expect "the origin leaves" wait_until 30 is_out 1
expect "the other two stay" cluster_wait_size 2 2 3
expect "with equal rows" tables_equal "2 3" t.ids
expect_same "and all later members" 42 "$(sql 3 "SELECT COUNT(*) FROM t.ids")"
expect_same "although only one has taken a group back" "0 1" \
    "$(status 2 lockstep_apply_failed_groups) $(status 3 lockstep_apply_failed_groups)"
expect_same "their GTIDs are equal" "$(gtid_of 2)" "$(gtid_of 3)"
must rejoin 1

# A session without replication is not aborted, so the group waits for its row.
must session_open local 3
must hold 3
session local "SET wsrep_on = OFF; BEGIN; INSERT INTO t.ids VALUES (211)"
backlog_with 211
release 3
waiter() { sql 3 "SET wsrep_sync_wait = 0; SELECT trx_mysql_thread_id FROM information_schema.INNODB_TRX WHERE trx_state = 'LOCK WAIT'" | grep .; }
must wait_until 20 waiter >/dev/null
before=$(status 3 wsrep_last_committed)
expect_same "a group that waits has committed no member" $((seqno - 11)) "$before"
session local ROLLBACK
expect "and commits when the row is free" tables_equal "1 2 3" t.ids
