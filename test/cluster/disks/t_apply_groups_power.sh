# Power cuts lose no acknowledged row while the appliers form groups of transactions with savepoints, and the GTIDs stay equal.
# shellcheck shell=bash source=test/cluster/lib/groups.sh
. "$(dirname "$0")/lib/groups.sh"
needs_groups
NODE_CNF=innodb-flush-log-at-trx-commit=1
test_begin
must with_plugin
must cluster_start_on_disks 3 700
must keys_table 1 t.k t.gate

# Confines the servers to one CPU, so that their appliers fall behind on any machine.
starve() {
    local i cpu
    cpu=$(awk '/^Cpus_allowed_list/ { print $2 + 0 }' /proc/self/status)
    for i in 1 2 3; do taskset --all-tasks --cpu-list --pid "$cpu" "$(node_pid "$i")" >/dev/null 2>&1; done
}
names() { echo "$1"{1,2}{a,b,c,d,e,f}; }
so_far() { status "$1" lockstep_apply_grouped_writesets; }
forms_groups() { [ "$(so_far "$1")" -gt "$2" ]; }

# cut_in_groups LOADS NODE...
cut_in_groups() {
    local loads=$1 i name
    shift
    starve
    for name in $(names "$loads"); do
        LOAD_BEFORE="BEGIN;SAVEPOINT s" LOAD_AFTER="RELEASE SAVEPOINT s;COMMIT" LOAD_KEYS_ONLY=yes load_start "$name" "${name:1:1}" t.k
    done
    for i in "$@"; do
        expect "node$i forms groups" wait_until 60 forms_groups "$i" $(($(so_far "$i") + 200))
    done
    expect "of transactions with savepoints" test "$(status 1 Com_savepoint)" -gt 0
    must power_cut "$@"
    for name in $(names "$loads"); do load_stop "$name"; done
    log_mark "$@"
    for i in "$@"; do node_launch "$i"; done
    for i in 1 2 3; do must node_wait "$i" 90; done
    for name in $(names "$loads"); do must nothing_lost "$name" "$1" t.k; done
    expect "a power cut of node $* loses no acknowledged row, and leaves the nodes equal" tables_equal "1 2 3" t.k
    expect "without an SST" came_back_by_ist "$@"
    expect "and with equal GTIDs" gtids_equal 2 3
}
cut_in_groups a 1 2 3
cut_in_groups b 3
cut_in_groups c 1
cut_in_groups d 1 2 3
