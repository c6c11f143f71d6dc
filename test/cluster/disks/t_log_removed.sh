# shellcheck shell=bash
# Another program removes or shortens the files of running nodes. They notice it, say so, and no server crashes.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
NODE_OPTIONS="cluster.managed=no" # no commit may sync InnoDB
test_begin
NODE_CNF="innodb-flush-log-at-timeout=2700"
must cluster_start 3
must keys_table 1 t.k
data_of() { echo "$(node_dir "$1")/data"; }
files_of() { log_segments "$(data_of "$1")" && identity_file "$(data_of "$1")"; }
is_restored() { log_adds "$1" "was removed or replaced, and has been written again" && log_adds "$1" "identity file .* written again"; }
has_left() { [ "$(status "$1" wsrep_ready)" = OFF ]; }

# All files go, and then all nodes crash with commits that InnoDB has not flushed.
load_start a 1 t.k
must load_grows a
log_mark 1 2 3
for n in 1 2 3; do files_of $n | xargs rm; done
for n in 1 2 3; do expect "node$n writes removed files again" wait_until 10 is_restored $n; done
expect "commits go on" load_grows a
for n in 1 2 3; do node_kill $n; done
load_stop a
for n in 1 2 3; do node_launch $n; done
for n in 1 2 3; do must node_wait $n; done
expect "after a crash of all nothing is lost" nothing_lost a 2 t.k
expect "and they are the members that they were" eval "! any_log_says 'Not using the write-set log|new member id'"

# As copytruncate does it, on one node.
load_start b 1 t.k
must load_grows b
log_mark 3
files_of 3 | xargs truncate -s 0
expect "a shortened log is reported" wait_until 10 log_adds 3 "was shortened by another program"
expect "the node leaves, and its server runs" wait_until 30 has_left 3
expect "the other nodes go on" load_grows b
log_mark 3
must node_stop 3
must node_start 3
expect "after a restart it needs no SST" came_back_by_ist 3
must cluster_wait_size 3 1 2 3

# And on all at once.
log_mark 1 2 3
for n in 1 2 3; do files_of $n; done | xargs truncate -s 0
for n in 1 2 3; do expect "node$n reports it" wait_until 10 log_adds $n "was shortened by another program"; done
load_stop b
for n in 1 2 3; do expect "the server of node$n runs" is_value "$(status $n wsrep_ready)"; done
must cluster_stop
seqno_of() { sed -n 's/^seqno: *//p' "$(data_of "$1")/grastate.dat"; }
best=$(for n in 1 2 3; do echo "$(seqno_of $n) $n"; done | sort -n | tail -n 1 | cut -d ' ' -f 2)
must sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' "$(data_of "$best")/grastate.dat"
must node_start "$best" --wsrep-new-cluster
for n in 1 2 3; do [ $n = "$best" ] || must node_start $n; done
expect "the node with the highest seqno has every commit" nothing_lost b "$best" t.k
expect "and all have the same rows" tables_equal "1 2 3" t.k
