# shellcheck shell=bash
# Three nodes, of which one lacks an acknowledged column. It has the lowest member UUID, so that it would be the recovery source.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"

lists() { [[ $(status "$1" lockstep_ddl_mismatches) == *"\"node$2\""* ]]; }
lists_none() { [ "$(status "$1" lockstep_ddl_mismatches)" = "[]" ]; }
has_column() { sql "$1" "SET wsrep_sync_wait = 15; SELECT acknowledged FROM d.t"; }

# Sets odd, good and other.
mismatch_cluster() {
    local i
    must with_plugin
    must gcc -shared -fPIC -o "$LS_WORK/hold_ddl.so" "$LS_ROOT/test/cluster/shims/hold_ddl.c"
    NODE_PRELOAD=$LS_WORK/hold_ddl.so
    ignoring_ddl_errors
    must cluster_start 3
    read -r odd good other <<<"$(for i in 1 2 3; do echo "$(status $i wsrep_gcomm_uuid) $i"; done | LC_ALL=C sort | cut -d ' ' -f 2 | xargs)"
    must sql 1 "CREATE DATABASE d; CREATE TABLE d.t (id INT PRIMARY KEY); CREATE TABLE d.later LIKE d.t"
    must tables_equal "1 2 3" d.later
}

# Sets seqno too.
mismatch_begin() {
    local i
    mismatch_cluster
    must sql "$odd" "SET wsrep_on = OFF; ALTER TABLE d.t ADD stray INT"
    must sql "$good" "ALTER TABLE d.t ADD stray INT, ADD acknowledged INT"
    seqno=$(status "$good" wsrep_last_committed)
    for i in "$odd" "$good" "$other"; do must wait_until 60 lists "$i" "$odd"; done
    say "seqno $seqno has failed on node$odd"
}

# hold_in_ddl NODE...: these nodes stand in the middle of a statement.
hold_in_ddl() {
    local i
    for i; do echo ./d/later.frm >"$(node_dir "$i")/data/hold_ddl"; done
    sql "$good" "RENAME TABLE d.later TO d.renamed" 2>/dev/null &
    for i; do must wait_until 60 test -e "$(node_dir "$i")/data/hold_ddl.reached"; done
}

crash() {
    local i
    for i; do kill -STOP "$(node_pid "$i")"; done
    for i; do
        node_kill "$i"
        rm -f "$(node_dir "$i")/data/"hold_ddl*
    done
}
