# commit.early: a transaction is visible on its node while the logs sync, and its client waits. If a power cut then takes it from
# the cluster, no client has had an OK, and that node becomes equal to the others by itself.
. "$(dirname "$0")/lib.sh"
profile_without binlog "nothing commits early with it"
test_begin
must gcc -shared -fPIC -o "$LS_WORK/lag_sync.so" lag_sync.c
NODE_CNF="innodb-flush-log-at-trx-commit=1"
NODE_OPTIONS="commit.early=yes;"
must with_plugin
NODE_PRELOAD=$LS_WORK/lag_sync.so
must cluster_start_on_disks 3 700
must keys_table 1 t.k

tries=0
hold() { for i; do echo hold >"$(node_dir "$i")/data/lag_sync"; done; }
let_go() { for i in 1 2 3; do rm -f "$(node_dir "$i")/data/lag_sync"; done; }
has_row() { [ "$(sql "$1" "SELECT COUNT(*) FROM t.k WHERE k = '$2'")" = 1 ]; }
commits_early() {
    local before
    before=$(status 1 lockstep_early_commits)
    sql 1 "INSERT INTO t.k VALUES (UUID())" && [ "$(status 1 lockstep_early_commits)" -gt "$before" ]
}
# A causal read would pause the early commits of node1.
is_equal() { [ "$(for i in 1 2 3; do sql "$i" "CHECKSUM TABLE t.k"; done | uniq -c | awk '{print $1}')" = 3 ]; }
is_flushed() { [ "$(status 1 Innodb_lsn_flushed)" -ge "$1" ]; }

# Fails if an entry of the cluster's own has come first.
try_early() {
    local key=early$((tries += 1))
    must wait_until 60 commits_early
    hold "$@"
    sql 1 "INSERT INTO t.k VALUES ('$key')" 2>/dev/null &
    writer=$!
    wait_until 2 has_row 1 "$key" && return
    let_go
    wait "$writer"
    return 1
}

# begin_early NODE...: node1's database has a row on disk, and the logs of those nodes have not.
begin_early() {
    must wait_until 60 try_early "$@"
    must wait_until 10 is_flushed "$(status 1 Innodb_lsn_current)"
    log_mark 1
}
got_no_ok() { ! wait "$writer"; }
others_go_on() {
    let_go
    for i in 2 3; do node_launch "$i"; done
    for i in 2 3; do must node_wait "$i" 90; done
    for i in 1 2 3 4; do must sql 2 "INSERT INTO t.k VALUES (UUID())"; done
}

begin_early 1 2 3
expect "the client waits for the logs" kill -0 "$writer"
let_go
expect "and then gets its OK" wait "$writer"

begin_early 1 2 3
must power_cut 1 2 3
expect "all nodes lose power, and the client gets no OK" got_no_ok
others_go_on
must node_start 1
expect "the origin finds that the cluster lacks its commit" log_adds 1 "has continued without its last transactions"
expect "and gets the cluster's rows" wait_until 30 is_equal

begin_early 2 3
must power_cut 2 3
expect "the other nodes lose power, and the client gets no OK" got_no_ok
must sql 1 "SET GLOBAL wsrep_provider_options='gmcast.isolate=1'"
others_go_on
must sql 1 "SET GLOBAL wsrep_provider_options='gmcast.isolate=0'"
expect "the running origin ends when it meets the cluster" ends_within 60 1
expect "and says why" log_adds 1 "has not confirmed transactions that this node has committed early"
must node_start 1
expect "its next start takes an SST" log_adds 1 "may have committed early"
expect "which makes it equal" wait_until 30 is_equal

for round in $(seq "${EARLY_CUTS:-2}"); do
    must wait_until 60 commits_early
    for i in 1 2 3; do load_start "r$round$i" 1 t.k; done
    for i in 1 2 3; do must load_grows "r$round$i"; done
    log_mark 1
    must power_cut 1 2 3
    for i in 1 2 3; do load_stop "r$round$i"; done
    for i in 1 2 3; do node_launch "$i"; done
    for i in 1 2 3; do must node_wait "$i" 90; done
    came_back_by_ist 1 || say "    node1 needed an SST in round $round"
    for i in 1 2 3; do expect "a power cut under load loses no acknowledged row" nothing_lost "r$round$i" 2 t.k; done
    expect "and leaves the nodes equal" wait_until 30 is_equal
done
