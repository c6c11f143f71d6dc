# shellcheck shell=bash
# Early commits on node1, while a test holds the syncs of the logs. Source it after lib.sh.

# One of these two comes before the servers start. hold_prepare leaves commit.early at its default.
early_prepare() { NODE_OPTIONS="commit.early=yes;$NODE_OPTIONS" && hold_prepare; }
hold_prepare() {
    without_read_wait # such a read sees no row before the logs have it
    # shellcheck disable=SC2034 # for scripts/lib
    gcc -shared -fPIC -o "$LS_WORK/lag_sync.so" lag_sync.c && with_plugin && NODE_PRELOAD=$LS_WORK/lag_sync.so
}

hold() { for i; do echo hold >"$(node_dir "$i")/data/lag_sync"; done; }
let_go() { for i in 1 2 3; do rm -f "$(node_dir "$i")/data/lag_sync"; done; }
has_row() { [ "$(sql "$1" "SELECT COUNT(*) FROM t.k WHERE k = '$2'")" = 1 ]; }
commits_early() {
    local before
    before=$(status 1 lockstep_early_commits)
    sql 1 "INSERT INTO t.k VALUES (UUID())" && [ "$(status 1 lockstep_early_commits)" -gt "$before" ]
}
got_no_ok() { ! wait "$writer"; }

# try_early CHECK NODE...: holds the logs of these nodes, inserts the row $key in the process $writer, and waits for CHECK.
# Fails if an entry of the cluster's own has come first.
try_early() {
    key=early$((tries += 1))
    must wait_until 60 commits_early
    hold "${@:2}"
    sql 1 "INSERT INTO t.k VALUES ('$key')" 2>/dev/null &
    writer=$!
    wait_until 2 "$1" && return
    let_go
    wait "$writer"
    return 1
}
tries=0
is_visible() { has_row 1 "$key"; }
