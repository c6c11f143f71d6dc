# Discarded commits of each kind: behind another one, streamed, DDL, of an origin that has crashed. They outlast restarts and an SST by
# mariabackup, a file that cannot be written is written later, and a node that was away learns of them and of their dismissal.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/discarded.sh"
SST=mariabackup
test_begin
must with_plugin
NODE_OPTIONS="gcache.size=8M" must cluster_start 4
must sql 1 "CREATE DATABASE t; CREATE TABLE t.r (id INT PRIMARY KEY, v INT); CREATE TABLE t.big (id INT PRIMARY KEY, v TEXT)"
must tables_equal "1 2 3 4" t.r t.big
rows() { sql "$1" "SET wsrep_sync_wait = 1; SELECT GROUP_CONCAT(id, ' ', v ORDER BY id) FROM t.r"; }
# hold, release: the appliers of node1 and node2, so that the origin's clients finish before the vote.
hold() { for i in 1 2; do session_open s$i $i && session s$i "LOCK TABLES t.r WRITE" || return 1; done; }
release() { for i in 1 2; do session_close s$i; done; }
renew() { wait_until 20 is_out 3 && node_stop 3 && node_start 3; }

say "  two commits, while node4 is away"
must node_stop 4
must alone 3 "INSERT INTO t.r VALUES (1, 0)"
must hold
must sql 3 "UPDATE t.r SET v = 1 WHERE id = 1; UPDATE t.r SET v = 2 WHERE id = 1; INSERT INTO t.r VALUES (2, 2)"
release
must renew
expect "both are reported, and not the one that was applied" eventually reports 2 1 2
expect "the origin's file outlasts the SST" test -s "$(listed 3 file)"
log_mark 1
must node_kill 1
must node_start 1
expect "a restart reports the same" reports 2 1
expect "and logs no new loss" eval "! log_adds 1 'A vote has discarded'"
must sql 1 "INSERT INTO t.r VALUES (1, 0)"
expect "the first is put back" put_back 1
expect "and dismissed" dismiss 1
expect "the second remains" eventually reports 1 1 2
log_mark 4
must node_start 4
expect "node4 returns by IST" came_back_by_ist 4
expect "and reports only the second" eventually reports 1 4
expect_same "of which it logs one" 1 "$(grep -c 'A vote has discarded' "$(node_log 4)")"
expect "its own file puts that back" put_back 4
expect_same "all rows are there" "1 2,2 2" "$(rows 3)"
must node_stop 2
expect "it is dismissed while node2 is down" dismiss 4
must node_start 2
expect "which learns that" eventually reports 0 1 2 3 4
must node_stop 4

say "  a streamed transaction over several segments, whose first fragment fails"
must alone 3 "INSERT INTO t.r VALUES (3, 0)"
must hold
must sql 3 "SET wsrep_trx_fragment_unit = statements, wsrep_trx_fragment_size = 1; BEGIN; UPDATE t.r SET v = 3 WHERE id = 3;
    $(for i in 0 1 2 3 4 5; do echo "INSERT INTO t.big SELECT $i * 10 + seq, REPEAT('x', 60000) FROM t.seq_0_to_9;"; done) COMMIT"
release
must renew
expect "it is reported once" eventually reports 1 1 2
expect_same "by its first change" "UPDATE on t.r" "$(listed 1 what)"
must sql 1 "INSERT INTO t.r VALUES (3, 0)"
expect "it is put back" put_back 1
expect_same "with all fragments" "1 2,2 2,3 3 60" "$(rows 2) $(sql 2 "SELECT COUNT(*) FROM t.big")"
must dismiss 1

say "  DDL"
expect "DDL that fails on all nodes" eval "! sql 3 'ALTER TABLE t.big ADD UNIQUE (v(3))' 2>/dev/null"
for i in 1 2; do must alone $i "UPDATE t.r SET v = 2"; done
# It gets OK only if its answer comes before the vote.
answer=$(sql 3 "SET GLOBAL wsrep_ignore_apply_errors = 0; ALTER TABLE t.r ADD CHECK (id < 3 OR v > 2)" 2>&1 && echo OK)
say "    $answer"
expect "DDL that succeeds only on its origin" grep -qE '^OK$|^ERROR 1180 .*discarded (it|this commit) in an inconsistency vote' <<<"$answer"
must renew
expect "only that is reported" eventually reports 1 1 2
expect_same "by its statement" "ALTER TABLE t.r" "$(listed 1 what)"
must sql 1 "UPDATE t.r SET v = 3 WHERE id = 3"
expect "it is put back" put_back_unchecked 1
expect "and in force" eval "! sql 2 'SET wsrep_sync_wait = 15; INSERT INTO t.r VALUES (9, 0)' 2>/dev/null"
must dismiss 1

say "  the origin crashes before the vote, and node1 cannot write the file"
must alone 3 "INSERT INTO t.r VALUES (4, 4)"
must hold
must sql 3 "UPDATE t.r SET v = 5 WHERE id = 4"
obstacle=$(node_dir 1)/data/lockstep-discarded-$(status 3 wsrep_cluster_state_uuid | cut -c -8)-$(status 3 wsrep_last_committed).sst.new
must mkdir "$obstacle"
must node_kill 3
release
expect "node2 saves it" eventually reports 1 2
expect_same "with the name of its origin" node3 "$(listed 2 node)"
expect "node1 logs why it cannot" eventually log_says 1 'Cannot save the rows of the discarded commit'
must ctl_exits 1 1 status
expect "status says so" ctl_said 'node1: has not saved the rows of seqno'
must rmdir "$obstacle"
expect "it saves them later" eventually reports 1 1
