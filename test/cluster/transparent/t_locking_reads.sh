# shellcheck shell=bash
# SELECT ... FOR UPDATE excludes across nodes: of two transactions that lock one row and write others, one gets error 1213.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
needs_patches "cluster.transparent"
must cluster_start 2
cases() { "$LS_ROOT/test/cluster/transparent/locking_reads.py" "$1" "$(node_dir 1)/sock" "$(node_dir 2)/sock"; }

expect "locks of one row conflict, however it is read, and those of different rows do not" cases forms
expect "the moment of the lock counts, and a transaction that only reads sends nothing" cases moments
expect "clients on both nodes book no turn twice" cases load
expect "the nodes are equal" tables_equal "1 2" l.booked l.rooms
