# shellcheck shell=bash
# For the tests of events under cluster.transparent. An event notes each run in t.runs.
# shellcheck source=test/cluster/lib/transparent.sh
. "$(dirname "$0")/lib/transparent.sh"
NODE_CNF="${NODE_CNF:-}
event-scheduler=ON"

runs_table() {
    sql "$1" "CREATE DATABASE t; CREATE TABLE t.runs (id SERIAL, event VARCHAR(20), node VARCHAR(20), at BIGINT DEFAULT UNIX_TIMESTAMP())"
}
# notes NAME: the body of an event.
notes() { echo "DO INSERT INTO t.runs (event, node) VALUES ('$1', @@wsrep_node_name)"; }
# synced_sql NODE SQL
synced_sql() { sql "$1" "SET wsrep_sync_wait = 15; $2"; }
# runs NODE EVENT: the nodes of its runs, in their order.
runs() { synced_sql "$1" "SELECT COALESCE(GROUP_CONCAT(node ORDER BY id), 'none') FROM t.runs WHERE event = '$2'"; }
has_run() { [ "$(runs "$1" "$2")" = "$3" ]; }
run_count() { synced_sql "$1" "SELECT COUNT(*) FROM t.runs WHERE event = '$2'"; }
has_runs() { [ "$(run_count "$1" "$2")" -ge "$3" ]; }
# next_runs NODE EVENT COUNT: waits for so many more runs, and prints the nodes that have made them.
next_runs() {
    local before
    before=$(run_count "$1" "$2") && wait_until 60 has_runs "$1" "$2" $((before + $3)) &&
        synced_sql "$1" "SELECT GROUP_CONCAT(DISTINCT node) FROM (SELECT node FROM t.runs WHERE event = '$2' ORDER BY id DESC LIMIT $3) r"
}

# shows EVENT STATUS NODE...: SHOW EVENTS has that status there, or "gone".
shows() {
    local i
    for i in "${@:3}"; do
        [ "$(synced_sql "$i" "SELECT COALESCE(MAX(STATUS), 'gone') FROM information_schema.EVENTS WHERE EVENT_NAME = '$1'")" = "$2" ] || return 1
    done
}

is_writer() { [ "$(status "$1" lockstep_writer)" = ON ]; }
move_writer() { ctl_exits 0 "$1" switchover "node$1" && wait_until 30 is_writer "$1"; }
