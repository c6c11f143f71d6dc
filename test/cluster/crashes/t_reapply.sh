# shellcheck shell=bash
# A crash has damaged a table on all nodes, whose last commits are only in the write-set log. No vote discards them: the nodes
# stop, and continue after the repair that the message advises. With REAPPLY=more: streams, a sound node, and no repair.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 3
must sql 1 "CREATE DATABASE d; CREATE TABLE d.p (id INT PRIMARY KEY) PARTITION BY HASH (id) PARTITIONS 2; CREATE TABLE d.k (id INT PRIMARY KEY)"
must cp "$(node_dir 1)/data/d/p.par" "$LS_WORK/p.par"

signal_all() { kill "-$1" "$(node_pid 1)" "$(node_pid 2)" "$(node_pid 3)"; }
is_unmarked() { ! grep -q '^ddl:' "$(node_dir "$1")/data/grastate.dat"; }
copy_database() { rsync -a --ignore-times --delete --exclude 'lockstep-*' --exclude 'g*state.dat' "$1/" "$2/"; }

# crash STATEMENTS NODE...: no database has flushed these commits, and the table of these nodes is damaged.
crash() {
    for i in 1 2 3; do
        must sql "$i" "SET wsrep_sync_wait = 15; SELECT * FROM d.k WHERE 0; FLUSH LOCAL ENGINE LOGS"
        must wait_until 30 is_unmarked "$i"
    done
    signal_all STOP
    for i in 1 2 3; do must copy_database "$(node_dir "$i")/data" "$(node_dir "$i")/flushed"; done
    signal_all CONT
    must wait_until 60 tables_equal "1 2 3" d.k
    seqno=$(($(status 1 wsrep_last_committed) + 1))
    must sql 1 "$1"
    signal_all KILL
    for i in 1 2 3; do
        node_kill "$i"
        must copy_database "$(node_dir "$i")/flushed" "$(node_dir "$i")/data"
    done
    for i in "${@:2}"; do : >"$(node_dir "$i")/data/d/p.par"; done
    launch_all
}

launch_all() {
    log_mark 1 2 3
    for i in 1 2 3; do node_alive "$i" || node_launch "$i"; done
}

# A node that starts after the other two have stopped waits for quorum.
have_stopped() { [ "$(for i in 1 2 3; do node_alive "$i" || echo; done | wc -l)" -ge 2 ]; }

# all_stop SEQNO
all_stop() {
    must wait_until 90 have_stopped
    for i in 1 2 3; do
        node_alive "$i" || expect "node$i names table and seqno" log_adds "$i" "seqno $1 \\(INSERT on d.p\\) cannot be re-applied"
        node_kill "$i"
    done
}

repair() { for i in 1 2 3; do cat "$LS_WORK/p.par" >"$(node_dir "$i")/data/d/p.par"; done; }

# all_have IDS: in both tables.
all_have() {
    for i in 1 2 3; do must node_wait "$i" 120; done
    for i in 1 2 3; do
        expect_same "node$i has the rows" "$1" "$(sql "$i" "SET wsrep_sync_wait = 15; FLUSH LOCAL TABLES;
            SELECT GROUP_CONCAT(id ORDER BY id) FROM (SELECT id FROM d.p UNION ALL SELECT id FROM d.k) AS ids")"
    done
}

if [ "${REAPPLY:-}" != more ]; then
    crash "INSERT INTO d.p VALUES (1); INSERT INTO d.k VALUES (2); INSERT INTO d.p VALUES (3)" 1 2 3
    all_stop "$seqno"
    repair
    read -ra advised < <(grep -ho 'or started with --[^,]*' "$(node_log 1)" "$(node_log 2)" | cut -d ' ' -f 4- | head -n 1)
    node_launch 2 --event-scheduler=ON "${advised[@]}"
    expect "a repair can use SQL" wait_until 60 eval "sql 2 'ALTER TABLE d.p FORCE' 2>/dev/null"
    expect_same "and no event changes rows meanwhile" OFF "$(sql 2 'SELECT @@event_scheduler')"
    must node_stop 2
    launch_all
    all_have 1,2,3
    expect "no node has needed an SST" came_back_by_ist 1 2 3
    exit 0
fi

crash "SET wsrep_trx_fragment_size = 1; BEGIN; INSERT INTO d.k VALUES (1); INSERT INTO d.p VALUES (2); COMMIT" 1 2 3
all_stop $((seqno + 1))
repair
launch_all
all_have 1,2

crash "INSERT INTO d.p VALUES (3)" 1 2
for i in 1 2; do
    expect "damaged node$i does not outvote the sound one" wait_until 90 log_adds "$i" "cannot be re-applied after the crash"
done
# A node that fails before the sound one has caught up exits instead, and learns of that one at its next start.
left_for_sst() { log_adds "$1" "Restart it: this node will receive an SST"; }
both_have_left() {
    for i in 1 2 3; do node_alive "$i" || node_launch "$i"; done
    left_for_sst 1 && left_for_sst 2
}
expect "both leave for an SST" wait_until 180 both_have_left
for i in 1 2; do must node_stop "$i"; done
launch_all
all_have 1,2,3

crash "INSERT INTO d.p VALUES (4); INSERT INTO d.k VALUES (5); INSERT INTO d.p VALUES (6)" 1 2 3
all_stop "$seqno"
NODE_OPTIONS=$(grep -ho 'recovery.vote_upto=[0-9]*' "$(node_log 1)" "$(node_log 2)" | sort -V | tail -n 1)
for i in 1 2 3; do node_configure "$i"; done
launch_all
for i in 1 2 3; do must node_wait "$i" 120; done
repair
all_have 1,2,3,5
saved_two() { [ "$(find "$(node_dir "$1")/data" -name 'lockstep-discarded-*.sst' | wc -l)" = 2 ]; }
for i in 1 2 3; do expect "node$i has saved the two commits that are lost" wait_until 20 saved_two "$i"; done
