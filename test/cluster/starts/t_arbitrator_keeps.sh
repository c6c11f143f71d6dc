# A manager bootstraps one of two nodes without the arbitrator, which has the only copy of 50 commits. The arbitrator stays out,
# also after a restart, until the operator has discarded them. One that has no such commits joins.
# shellcheck shell=bash source=test/cluster/lib/start.sh
. "$(dirname "$0")/lib/start.sh"
. "$(dirname "$0")/lib/ctl.sh"
test_begin
must with_plugin
NODES=2
must cluster_start 2
must keys_table 1 t.k
must arbitrator_launch 3
must wait_until 30 arbitrator_counts 3 1

# Node1 loses its disk, and node2 is bootstrapped before the arbitrator starts.
bootstrap_second_alone() {
    node_kill 3
    must node_wipe 1
    mark_safe 2
    must node_start 2 --wsrep-new-cluster "$(with_option 2 cluster.wait_arbitrator=no)"
}
bootstrap_second() {
    bootstrap_second_alone
    log_mark 3
    must arbitrator_launch 3
}
stays_out() { log_adds 3 "this arbitrator refuses to join" || arbitrator_counts 3 2; }
status_says() { exits_with 1 ctl "$@" && ctl_said "refuses to join, because it has commits up to seqno $last that the cluster lacks"; }

must write 1 common 2
must tables_equal "1 2" t.k
must node_stop 2
bootstrap_second
expect "an arbitrator without further commits joins" wait_until 60 arbitrator_counts 3 2
must node_start 1

must node_stop 2
must write 1 only-copy 50
last=$(status 1 wsrep_last_committed)
bootstrap_second
must wait_until 60 stays_out
expect "the arbitrator refuses to drop them" log_adds 3 "this node has commits up to seqno $last.*would be lost"
expect "status says so on the node" eventually status_says 2 status
expect "  and on the arbitrator's machine" eventually status_says 2 status --arbitrator="$(arbitrator_state 3)"
must write 2 new 60 # the cluster's seqno passes the arbitrator's
must node_stop 3
log_mark 3
must arbitrator_launch 3
must wait_until 60 stays_out
expect "it stays out after a restart" log_adds 3 "this arbitrator refuses to join"

read -ra advice <<<"$(sed -n "s/.*Read them with 'lockstepctl \([^']*\)'.*/\1/p" "$(node_log 3)" | tail -n 1)"
must ctl_exits 0 2 "${advice[@]}"
expect_same "the advised command shows each of them" 50 "$(grep -o 'only-copy-[0-9]*' "$LS_WORK/ctl.out" | sort -u | wc -l)"
must node_stop 3
ARBITRATOR_OPTIONS=$(named_discard 3) must arbitrator_launch 3
expect "with the advised option it joins" wait_until 60 arbitrator_counts 3 2

say "  a leader whose log does not reach back"
must node_start 1
must node_stop 2
must write 1 unconfirmed 20
bootstrap_second_alone
must write 2 newer 30
must node_start 1
must node_stop 2
must node_start 2
log_mark 3
must arbitrator_launch 3
expect "the arbitrator stays out too" wait_until 60 stays_out
expect "  the advised command ends, although the server is past that log" exits_with 0 timeout 60 "$(ctl_program)" --no-defaults --user=root \
    --socket="$(node_dir 2)/sock" "${advice[@]}"
expect_same "  and has its commits" 20 "$(grep -o 'unconfirmed-[0-9]*' "$LS_WORK/ctl.out" | sort -u | wc -l)"
