# A cluster that is short of CPU commits in batches, and power cuts meanwhile lose no acknowledged row. One client and the writers of
# one row get no batches, and neither does a cluster with commit.batching=no.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# InnoDB must not write the production profile's full-text cache, because a crash after that can hide rows on any server (limits_fulltext).
NODE_CNF="innodb-flush-log-at-trx-commit=1
innodb-ft-cache-size=512M"
test_begin
must with_plugin
must cluster_start_on_disks 3 700
must keys_table 1 t.k
must sql 1 "CREATE TABLE t.hot (id INT PRIMARY KEY, n INT); INSERT INTO t.hot VALUES (1, 0)"

# Confines the servers to one CPU, so that any machine is short of it.
starve() {
    local i cpu
    cpu=$(awk '/^Cpus_allowed_list/ { print $2 + 0 }' /proc/self/status)
    for i in 1 2 3; do taskset --all-tasks --cpu-list --pid "$cpu" "$(node_pid "$i")" >/dev/null 2>&1; done
}
batched() { for i in 1 2 3; do status "$i" lockstep_batched_writesets; done | awk '{ n += $1 } END { print n }'; }
# The counter moves within the time of two queries, so a cut that follows at once is likely to meet a beat.
is_in_beats() { [ "$(batched)" -gt 1000 ] && [ "$(batched)" != "$(batched)" ]; }
names() { echo "$1"{1,2,3}{a,b,c,d,e,f}; }
# Each node keeps one load of the production profile. With six, a node on this one CPU can fall so far behind that it leaves flow control.
loads_start() {
    for name in $(names "$1"); do
        LOAD_KEYS_ONLY=$([[ $name = *a ]] || echo yes) load_start "$name" "${name:1:1}" t.k
    done
}
loads_stop() { for name in $(names "$1"); do load_stop "$name"; done; }
slap() { mariadb-slap --no-defaults --user=root --socket="$(node_dir 1)/sock" --create-schema=t "$@" >/dev/null; }

starve
must slap --concurrency=1 --number-of-queries=500 --query="INSERT INTO t.k (k) VALUES (UUID())"
expect_same "one client's commits are not batched" 0 "$(batched)"
must slap --concurrency=8 --number-of-queries=800 --query="UPDATE t.hot SET n = n + 1"
expect_same "nor are those of one row" 0 "$(batched)"

for i in 1 2 3; do must sql "$i" "SET GLOBAL wsrep_provider_options='commit.batching=no'"; done
loads_start a
for name in $(names a); do must load_grows "$name"; done
expect_same "nor any with commit.batching=no" 0 "$(batched)"
for i in 1 2 3; do must sql "$i" "SET GLOBAL wsrep_provider_options='commit.batching=yes'"; done

# cut_in_beats LOADS NODE...
cut_in_beats() {
    local loads=$1 i name
    shift
    expect "many clients' commits are batched" wait_until 30 is_in_beats
    must power_cut "$@"
    loads_stop "$loads"
    for i in "$@"; do node_launch "$i"; done
    for i in 1 2 3; do must node_wait "$i" 90; done
    for name in $(names "$loads"); do must nothing_lost "$name" "$1" t.k; done
    expect "a power cut of node $* loses no acknowledged row, and leaves the nodes equal" tables_equal "1 2 3" t.k
}
cut_in_beats a 1 2 3

starve
loads_start b
for name in $(names b); do must load_grows "$name"; done
leader=$(status 1 lockstep_leader)
cut_in_beats b "${leader#node}"
