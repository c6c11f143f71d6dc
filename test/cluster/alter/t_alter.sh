# shellcheck shell=bash
# lockstepctl alter: instant changes, the plan, refusals, a copy under writes on all nodes, Ctrl-C, a second run, and
# rows that are deleted on one node while another copies them.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/alter.sh"
THREADS=1 # so that one lock holds back all that a node applies
test_begin
must with_plugin
must cluster_start 3
must rows_table a 300

before=$(status 1 wsrep_last_committed)
expect "a dry run of an instant change" ctl_exits 0 1 alter t.a "ADD c INT" --dry-run
expect "says that it is instant" ctl_said "The change is instant"
expect "a dry run of a copy" ctl_exits 0 1 alter t.a "MODIFY n BIGINT, DROP s" --dry-run
expect "shows the conversion" ctl_said "n int.* becomes n bigint"
expect "and the dropped column" ctl_said "s: its values are not kept"
expect "a unique key over duplicates is refused" ctl_exits 4 1 alter t.a "ADD UNIQUE one (s(1))"
expect "with the value and the alternative" ctl_said "rows have the value '.' in the unique key .*Remove the duplicates"
expect "an unknown column is refused" ctl_exits 4 1 alter t.a "MODIFY nope INT"
expect_same "none of these replicated anything" "$before" "$(status 1 wsrep_last_committed)"
expect "or left anything" nothing_left

expect "an instant change runs" ctl_exits 0 1 alter t.a "ADD c INT DEFAULT 7" --json
expect "as such" ctl_json 'j["method"] == "instant" and j["changed"]'
expect_same "on all nodes" 2100 "$(ask 3 "SELECT SUM(c) FROM t.a")"

# The copy has read a row on node 1, where a statement of node 2 that removes it is ordered but not yet applied.
must sql 1 "CREATE TABLE t.gate (id INT AUTO_INCREMENT PRIMARY KEY)"
session_open row 1
session_open gate 1
chunk_is_ordered() {
    [ "$(status 1 wsrep_local_cert_failures)" -gt "$failures" ] ||
        [ "$(sql 1 "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE INFO LIKE 'SET STATEMENT%' AND TIME > 0")" = 1 ]
}
removes_under_chunk() {
    alter_launch 1 t.a "$1" --chunk-rows=1 --pause=1h && wait_until 60 is_copying 1 && alter_signal INT && alter_ends 130 &&
        session row "BEGIN; SELECT id FROM t.a WHERE id > 1 ORDER BY id LIMIT 1 FOR UPDATE" >/dev/null &&
        alter_launch 1 t.a "$1" && wait_until 60 alter_says "waiting for a transaction that has locked the row" &&
        session gate "LOCK TABLES t.gate READ" && sql 2 "INSERT INTO t.gate VALUES (NULL); $2" &&
        failures=$(status 1 wsrep_local_cert_failures) && session row ROLLBACK && wait_until 60 chunk_is_ordered &&
        session gate "UNLOCK TABLES" && alter_ends 0
}
must removes_under_chunk "MODIFY n BIGINT" "DELETE FROM t.a WHERE id = 2"
must removes_under_chunk "MODIFY n INT" "UPDATE t.a SET id = 1003 WHERE id = 3"
for i in 1 2 3; do
    expect_same "neither the deleted row nor the old key is back on node$i" "1 4 1003" \
        "$(ask "$i" "SELECT id FROM t.a WHERE id < 5 OR id > 1000 ORDER BY id")"
done

must model_start 3000
change="MODIFY id BIGINT, MODIFY n DECIMAL(12, 2) NOT NULL, ADD UNIQUE (s), ADD extra INT DEFAULT 1"
must alter_slowly 1 t.m "$change"
expect "all nodes write during the copy" model_grows 1 2 3
expect "a second run, on another node, is refused" ctl_exits 4 2 alter t.m "ADD other INT"
expect "and names the first" ctl_said "another lockstepctl alter is working on it, as .* of node1"
must alter_signal INT
expect "Ctrl-C stops the first" alter_ends 130
expect "which says how to go on" ctl_said "The table is unchanged, but the copy and its triggers remain. Run the same command"
expect "another node resumes" ctl_exits 0 3 alter t.m "$change" --json
expect "the same copy" ctl_json 'j["resumed"] and j["changed"] and j["method"] == "copy" and j["copied_rows"] < 3000'
expect "all nodes write to the new table" model_grows 1 2 3
expect "no write is lost, and no row is back" model_holds
expect "the table is changed" defined 2 t.m 'bigint.*decimal.*extra.*UNIQUE'
expect "alike on all nodes" tables_equal "1 2 3" t.m t.a
expect "nothing is left" nothing_left 2
