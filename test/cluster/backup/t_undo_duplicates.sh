# shellcheck shell=bash
# In a table without a key, `lockstepctl undo` leaves the older rows that equal those which it has taken back already.
# shellcheck source=test/cluster/backup/undo.sh
. "$(dirname "$0")/backup/undo.sh"
test_begin
must cluster_start 1
undo() { ctl_exits 0 1 undo "$@" --yes; }
rows() { sql 1 "SELECT n FROM t.a ORDER BY n" | xargs; }
commit 1 "CREATE DATABASE t; CREATE TABLE t.a (n INT, v TEXT, twice INT AS (n * 2)); INSERT INTO t.a (n) VALUES (1), (2), (3)"

commit 1 "INSERT INTO t.a (n) VALUES (1)"
mistake=$seqno
expect "a duplicate is taken back" undo "$mistake"
expect "but not twice" refuses t.a "was changed or deleted since" "$mistake"
expect_same "the older row stays" "1 2 3" "$(rows)"

commit 1 "UPDATE t.a SET n = 3 WHERE n = 2"
mistake=$seqno
expect "an update that made a duplicate is taken back" undo "$mistake"
first_undo=$(status 1 wsrep_last_committed)
expect "only once too" refuses t.a "was changed or deleted since" "$mistake"
expect "that undo can be undone" undo "$first_undo"
expect "and then made again" undo "$mistake"

commit 1 "INSERT INTO t.a (n) VALUES (2), (3), (4)"
mistake=$seqno
commit 1 "DELETE FROM t.a WHERE n = 2 LIMIT 1; INSERT INTO t.a (n) VALUES (3)"
expect "a duplicate that a client has deleted conflicts" refuses t.a "skip-conflicts" "$mistake"
expect "and can be skipped" undo "$mistake" --skip-conflicts "$LS_WORK/conflicts.json"
expect_same "which keeps the older rows, and the client's own" "1 2 3 3" "$(rows)"
