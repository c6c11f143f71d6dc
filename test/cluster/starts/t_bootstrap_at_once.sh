# shellcheck shell=bash
# Two nodes are bootstrapped at the same moment, as by `recover` on both. Only one forms a primary component.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 2
must keys_table 1 t.k
must tables_equal "1 2" t.k
for i in 1 2; do must node_stop $i; done
must sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' "$(node_dir 1)/data/grastate.dat" "$(node_dir 2)/data/grastate.dat"
log_mark 1 2

# Each is held at the start of its probe, until the other has got there too.
for i in 1 2; do
    node_launch $i --wsrep-new-cluster
    until log_adds $i "Before bootstrapping"; do pid_alive "$(node_pid $i)" || must false; done
    must kill -STOP "$(node_pid $i)"
done
if log_adds 1 "New COMPONENT" || log_adds 2 "New COMPONENT"; then say "  a probe was over before it could be held"; fi
must kill -CONT "$(node_pid 1)" "$(node_pid 2)"

# The other may answer while it is still writing its first view.
refuses() { log_adds "$1" "Not bootstrapping the cluster: .* (is in a primary component of this cluster: start without|has newer data)"; }
expect "one of them refuses" wait_until 60 eval "refuses 1 || refuses 2"
loser=$(refuses 1 && echo 1 || echo 2)
must ends_within 60 "$loser"
must node_wait $((3 - loser))
must node_start "$loser"
expect_same "and joins the other when it is started as advised" 2 "$(status "$loser" wsrep_cluster_size)"
