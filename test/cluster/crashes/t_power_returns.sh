# shellcheck shell=bash
# With cluster.guarantees=galera, a power cut takes the write-set logs. When every member is back, and not before, the cluster
# restarts from the most advanced one, with every acknowledged commit.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
NODE_OPTIONS="cluster.guarantees=galera"
NODE_CNF="innodb-flush-log-at-trx-commit=1
sync-binlog=1"
test_begin
must cluster_start_on_disks 3 700
must keys_table 1 t.k
uuid=$(status 1 wsrep_cluster_state_uuid)

# cut_under_load ROUND NODE...: clients write on nodes 1 and 2 until these nodes lose power.
cut_under_load() {
    local i
    for i in 1 2; do load_start "$1$i" "$i" t.k; done
    for i in 1 2; do must load_grows "$1$i"; done
    must power_cut "${@:2}"
    for i in 1 2; do load_stop "$1$i"; done
    log_mark 1 2 3
}

# The summary of a run keeps only two lines before a failure. These tell a wrong SST from a wrong position.
rows_are_equal() {
    local i key rows='' ways=''
    tables_equal "1 2 3" t.k && return 0
    for i in 1 2 3; do
        sql "$i" "SELECT k FROM t.k" >"$LS_WORK/rows.node$i"
        ways+=" node$i: $(tail -n +$((LS_MARK[$i] + 1)) "$(node_log "$i")" | cat "$(node_dir "$i")/recover.log" - 2>/dev/null |
            grep -oE 'Start position: .*|Rolled back recovered|Restarting the cluster|No SST|SST from node.: about' |
            sed 's/Start position.*:/at /; s/: about//' | paste -s -d ,);"
    done
    for key in $(sort "$LS_WORK"/rows.node? | uniq -c | awk '$1 != 3 && ++n <= 5 { print $2 }'); do
        rows+=" $key is in $(cd "$LS_WORK" && grep -lxF "$key" rows.node? load.?? | paste -s -d ' ')"
        rows+=" (last acknowledged: $(tail -n 1 "$LS_WORK/load.${key%-*}"));"
    done
    say "   $ways"
    say "   ${rows:- A second read finds the same keys on all nodes.}"
    return 1
}

is_back() {
    local i
    for i in 1 2 3; do must wait_until 180 node_is_synced "$i"; done
    for i in 1 2; do expect "nothing acknowledged by node$i is lost" nothing_lost "$1$i" 3 t.k; done
    expect "all nodes have the same rows" rows_are_equal
    expect_same "the cluster state UUID is the same" "$uuid" "$(status 1 wsrep_cluster_state_uuid)"
    expect_same "one component has all nodes" 3 "$(status 3 wsrep_cluster_size)"
}

say "two of three nodes"
cut_under_load a 1 2
node_launch 1
expect "the survivor waits for the last member" wait_until 90 log_adds 3 "when all are back, but node2 is not back"
expect "and takes no writes" eval "! sql 3 \"INSERT INTO t.k VALUES ('early')\" 2>/dev/null"
node_launch 2
is_back a
expect "neither needs an SST" came_back_by_ist 1 2

say "all nodes, and the first one again while it waits"
cut_under_load b 1 2 3
for i in 1 2; do node_launch $i; done
must wait_until 90 log_adds 1 "when all are back, but node3 is not back"
must power_cut 1
for i in 1 3; do node_launch $i; done
is_back b

say "all nodes, of which one is far behind"
must sql 3 "SET GLOBAL wsrep_desync = ON"
sql 3 "FLUSH TABLES WITH READ LOCK; SELECT SLEEP(600)" &>/dev/null &
is_paused() { [ "$(sql 3 "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE info = 'SELECT SLEEP(600)'")" = 1 ]; }
must wait_until 30 is_paused
cut_under_load c 1 2 3
for i in 3 2 1; do node_launch $i; done
is_back c
expect "that one is not the source" eval "! log_adds 3 'Restarting the cluster from it'"
