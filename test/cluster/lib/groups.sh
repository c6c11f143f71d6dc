# shellcheck shell=bash source=test/cluster/lib.sh
# For the tests of groups: a backlog from which a node must form them, and its counters.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/../../scripts/lib/session.sh"

# needs_groups: before test_begin.
needs_groups() {
    profile_without binlog "a server with log_bin forms no groups"
    [[ -z ${UNPATCHED_NODES:-} && ${PATCHES:-} != no ]] || test_skip "a server without patches forms no groups"
}

# groups_cluster: three nodes whose backlog triggers no flow control.
groups_cluster() {
    node_options gcs.fc_limit=100000
    with_plugin && cluster_start 3 && sql 1 "CREATE DATABASE t; CREATE TABLE t.gate (n INT); INSERT INTO t.gate VALUES (0)"
}

# hold NODE...: keeps their four appliers busy until the release. A table without a key is updated alone, so all that follows depends on it.
hold() {
    local i
    for i in "$@"; do
        session_open "gate$i" "$i" && session "gate$i" "LOCK TABLES t.gate WRITE" || return 1
    done
    for i in 1 2 3 4; do sql 1 "UPDATE t.gate SET n = n + 1" || return 1; done
}
release() {
    local i
    for i in "$@"; do session_close "gate$i"; done
}

# grouped NODE: how many write-sets it has applied in groups. A causal read comes first, because the counter must include all commits.
grouped() { sql "$1" "SELECT 1 FROM t.gate" >/dev/null && status "$1" lockstep_apply_grouped_writesets; }

# inserts TABLE FROM TO: a transaction with a savepoint for each id.
inserts() { seq -f "BEGIN; SAVEPOINT s; INSERT INTO $1 (id) VALUES (%g); RELEASE SAVEPOINT s; COMMIT;" "$2" "$3"; }

gtid_of() { sql "$1" "SELECT 1 FROM t.gate LIMIT 0; SELECT WSREP_LAST_SEEN_GTID()"; }
gtids_equal() {
    local i wanted
    wanted=$(gtid_of 1) || return 1
    for i in "$@"; do values_are '=' "$wanted" "$(gtid_of "$i")" || return 1; done
}
