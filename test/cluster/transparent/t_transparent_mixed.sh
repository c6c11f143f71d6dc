# shellcheck shell=bash
# Beside a voter without patches, all nodes count in steps, so that none drops or overwrites another's row. The writer is a node that can
# run events, and status names an event that no node runs.
# shellcheck source=test/cluster/transparent/events.sh
. "$(dirname "$0")/transparent/events.sh"
test_begin
[ "${LOCKSTEP_SERVER_PATCHES:-}" != no ] || test_skip "it needs the patches"
must with_plugin
must cluster_start 2
steps() { for i in "$@"; do sql "$i" "SELECT @@auto_increment_increment"; done | xargs; }
has_steps() { [ "$(steps "${@:2}")" = "$1" ]; }
writer_is() { [ "$(status "$1" lockstep_writer_name)" = "node$2" ]; }
restart() { node_stop "$1" && LOCKSTEP_SERVER_PATCHES=$2 node_start "$1" --log-bin=bin --log-slave-updates; }
must runs_table 1
must sql 1 "CREATE EVENT t.tick ON SCHEDULE EVERY 1 SECOND $(notes tick); CREATE TABLE t.a (id SERIAL, who CHAR(1))"
must wait_until 30 has_runs 1 tick 1

must restart 2 no
expect_same "when a voter without patches is Synced, all count in steps" "2 2" "$(steps 1 2)"
expect_same "  with an offset each" "1 2" "$(for i in 1 2; do sql $i "SELECT @@auto_increment_offset"; done | sort | xargs)"
# The statement has reserved two ids, and waits before its second row.
must session_open gate 2
must session gate "SELECT GET_LOCK('gate', 0)" >/dev/null
for form in "INSERT IGNORE INTO t.a (who) VALUES ('u'), (IF(GET_LOCK('gate', 60), 'u', '?'))" \
    "INSERT INTO t.a (who) VALUES ('u'), (IF(GET_LOCK('gate', 60), 'u', '?')) ON DUPLICATE KEY UPDATE who = 'x'"; do
    must sql 1 "DELETE FROM t.a"
    must tables_equal "1 2" t.a
    sql 2 "$form" &
    statement=$!
    is_waiting() { [ "$(sql 2 "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE STATE = 'User lock'")" = 1 ]; }
    must wait_until 30 is_waiting
    must sql 1 "BEGIN; INSERT INTO t.a (who) VALUES ('p'); ROLLBACK; INSERT INTO t.a (who) VALUES ('p'), ('p'), ('p')"
    must synced_sql 2 "SELECT COUNT(*) FROM t.a" >/dev/null
    must session gate "DO RELEASE_LOCK('gate')"
    expect "${form:0:13} succeeds there" wait $statement
    expect_same "  and all rows are there" pppuu "$(synced_sql 1 "SELECT GROUP_CONCAT(who ORDER BY who SEPARATOR '') FROM t.a")"
    must session gate "SELECT GET_LOCK('gate', 60)" >/dev/null
done
session_close gate

must node_stop 1
must wait_until 30 writer_is 2 2
expect "status names the event while no node runs it" eval 'eventually ctl_exits 1 2 status && ctl_said "An event runs on no node, because the writer"'
lines=$(wc -l <"$(node_log 1)")
must node_start 1
expect_same "a node that restarts counts in steps before it takes clients" "counts in steps" \
    "$(tail -n +"$lines" "$(node_log 1)" | grep -Eo -m1 "counts in steps|Synchronized with group")"
expect "the writer returns to the node with patches" wait_until 60 writer_is 2 1
expect "  for that reason" grep -q "node2 lacks patches" <<<"$(status 1 lockstep_writer_reason)"
expect_same "  which runs the event" node1 "$(next_runs 1 tick 2)"
expect "  and counts in steps" wait_until 30 has_steps "2 2" 1 2

must restart 2 auto
expect "with patches on all voters, ids are consecutive again" wait_until 30 has_steps "1 1" 1 2

must restart 2 no
must restart 1 no
must transparent_set no 1 2
expect "without the switch, status still names the event" eval 'eventually ctl_exits 1 2 status && ctl_said "An event runs on no node, because the writer"'
must sql 2 "DROP EVENT t.tick; CREATE EVENT t.tick ON SCHEDULE EVERY 1 SECOND $(notes tick)"
expect_same "  which runs once it is created again, as doctor advises" node2 "$(next_runs 2 tick 2)"
