# Whatever needs single write-sets turns groups off, and they come back without it. A loser names the member of a group that has aborted it,
# surplus appliers exit, and an IST after a crash forms groups.
# shellcheck shell=bash source=test/cluster/lib/groups.sh
. "$(dirname "$0")/lib/groups.sh"
needs_groups
test_begin
must groups_cluster
must client 1 <"$LS_ROOT/plugin/status/views.sql"
must sql 1 "CREATE TABLE t.ids (id INT PRIMARY KEY, n INT); CREATE TABLE t.other (id INT PRIMARY KEY)"

next=1
# backlog_is_grouped: whether node3 forms groups from 40 write-sets.
backlog_is_grouped() {
    local before
    before=$(grouped 3)
    must hold 3
    must client 1 < <(inserts t.ids "$next" $((next + 39)))
    next=$((next + 40))
    release 3
    [ "$(grouped 3)" -gt "$before" ]
}
backlog_goes_singly() { ! backlog_is_grouped; }
# turns_off VARIABLE VALUE BACK
turns_off() {
    must sql 3 "SET GLOBAL $1 = '$2'"
    expect "$1=$2 turns groups off" backlog_goes_singly
    must sql 3 "SET GLOBAL $1 = '$3'"
    expect "and $3 on again" backlog_is_grouped
}
turns_off wsrep_provider_options apply.groups=no apply.groups=yes
turns_off slave_run_triggers_for_rbr YES NO
turns_off slave_exec_mode IDEMPOTENT STRICT
must session_open dump 3
session dump "LOCK TABLES t.other READ"
expect "LOCK TABLES turns them off" backlog_goes_singly
session dump "UNLOCK TABLES"
expect "until it ends" backlog_is_grouped

must session_open loser 3
for statement in "UPDATE t.ids SET n = -1 WHERE id = 7" "SELECT n FROM t.ids WHERE id = 7 FOR UPDATE"; do
    session loser "BEGIN; $statement" >/dev/null
    before=$(grouped 3)
    must hold 3
    must sql 1 "UPDATE t.ids SET n = $before WHERE id = 6"
    must sql 2 "UPDATE t.ids SET n = $before WHERE id = 7"
    won=$(status 2 wsrep_last_committed)
    must sql 1 "UPDATE t.ids SET n = $before WHERE id = 8"
    release 3
    expect_same "three write-sets form a group" $((before + 3)) "$(grouped 3)"
    expect "which aborts $statement" grep -q '^ERROR 1213' <<<"$(session loser COMMIT)"
    expect_same "whose record names the second one" "ids node2 $won" \
        "$(sql 3 "SELECT CONCAT_WS(' ', table_name, winner_node, winner_seqno) FROM lockstep.conflicts ORDER BY id DESC LIMIT 1")"
done

has_appliers() { [ "$(status 3 wsrep_applier_thread_count)" = "$1" ]; }
must hold 3
must client 1 < <(inserts t.other 1 200)
must sql 3 "SET GLOBAL wsrep_slave_threads = 2"
release 3
expect "surplus appliers exit" wait_until 20 has_appliers 2

must node_kill 3
must client 1 < <(inserts t.other 201 1200)
log_mark 3
must node_start 3
expect "a crashed node needs no SST" came_back_by_ist 3
expect "its IST forms groups" test "$(grouped 3)" -gt 500
expect "the rows are equal" tables_equal "1 2 3" t.ids t.other
expect "and so are the GTIDs" gtids_equal 2 3

must node_stop 3
must node_start 3 --log-bin=binlog --log-slave-updates
expect "log_bin turns groups off" backlog_goes_singly
