# shellcheck shell=bash
# A transaction that no node can apply, not even its origin in a replay, fails everywhere, and all nodes go on. One that has had its
# OK stalls the nodes that fail it, and those do not show plain Synced.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/apply_again.sh"
test_begin
must cluster_start_with_tmpdirs
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE b (id INT PRIMARY KEY, b LONGBLOB); CREATE TABLE k (id INT PRIMARY KEY, n INT);
    CREATE TABLE held (id INT AUTO_INCREMENT PRIMARY KEY); INSERT INTO k VALUES (1, 0)"
must tables_equal "1 2 3" t.k

has_sent() { [ "$(status 1 wsrep_replicated)" -gt "$1" ]; }
set_mode() { local i && for i in "${@:2}"; do chmod "$1" "${LS_DISK[$i]}" || return 1; done; }
is_plain_synced() { [ "$(status "$1" wsrep_local_state_comment)" = Synced ]; }

# replay_without_tmpdirs SQL: an earlier write-set waits for a table until that SQL is certified, and then needs a row that it has locked.
replay_without_tmpdirs() {
    local sent
    must session_open holder 1
    must is_silent session holder "SET wsrep_on = OFF; LOCK TABLES t.held READ"
    must sql 2 "USE t; BEGIN; INSERT INTO held VALUES (); UPDATE k SET n = n + 1 WHERE id = 1; COMMIT"
    must wait_until 20 applier_waits_for_lock 1
    must set_mode 0 2 3
    sent=$(status 1 wsrep_replicated)
    sql_within 30 1 "USE t; SET wsrep_sync_wait = 0, wsrep_retry_autocommit = 0; $1" >"$LS_WORK/answer" 2>&1 &
    writer=$!
    must wait_until 20 has_sent "$sent"
    must set_mode 0 1
    session_close holder
    wait "$writer"
}
all_go_on() { sql_within 20 2 "INSERT INTO t.held VALUES ()" && tables_equal "1 2 3" t.held t.k t.b && cluster_has_size 1 3; }

# Without patches the appliers cannot wait for the replay, but vote at once.
replay_without_tmpdirs "BEGIN; SELECT 1 FROM k WHERE id = 1 AND n < 0 LOCK IN SHARE MODE; INSERT INTO b VALUES (1, $LARGE); COMMIT"
expect "a replay that fails on all nodes gives its client an error" grep -q "^ERROR 1213" "$LS_WORK/answer"
expect_same "  although it has passed certification" 0 "$(status 1 wsrep_local_cert_failures)"
must all_go_on
expect_same "  and is on no node" 0 "$(sql 3 "SELECT COUNT(*) FROM t.b")"
must set_mode 777 1 2 3
[ "${PATCHES:-}" != no ] || exit 0

replay_without_tmpdirs "CREATE TABLE copy (PRIMARY KEY (id)) SELECT id, $LARGE AS b FROM k"
expect "so does CREATE TABLE ... SELECT" grep -q "^ERROR 1213" "$LS_WORK/answer"
must all_go_on
for i in 1 2 3; do expect "  which leaves no table on node$i" refused 1146 $i "SELECT 1 FROM t.copy"; done
must set_mode 777 1 2 3
expect_same "no commit counts as discarded" "[]" "$(status 2 lockstep_discarded_commits)"

# The origin is the only node that has the commit, and leaves.
must node_stop 3
run_short "INSERT INTO t.b VALUES (2, $LARGE)" 2
must node_stop 1
expect "a node that is stalled alone does not show Synced" wait_until 30 eval '! is_plain_synced 2'
must enlarge 2
has_row() { [ "$(sql 2 "SELECT COUNT(*) FROM t.b")" = 1 ]; }
expect "  and keeps the commit" wait_until 30 has_row
