# shellcheck shell=bash
# Two nodes and an arbitrator that they cannot dial. A bootstrap waits for its answer, and fails without one, unless
# the operator has said that it is gone.
# shellcheck source=test/cluster/lib/start.sh
. "$(dirname "$0")/lib/start.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
test_begin
must with_plugin
NODES=2
must spaces_make 3
must cluster_start 2
must keys_table 1 t.k
ARBITRATOR_OPTIONS="gmcast.listen_addr=tcp://0.0.0.0:$(node_group_port 3)"
must arbitrator_launch 3
must wait_until 60 arbitrator_counts 3 1
must tables_equal "1 2" t.k

recover() { exits_with 0 ctl_recover 2 --yes --start-command= "$@"; }
bootstrap() { log_mark 2 && node_launch 2 --wsrep-new-cluster; }

must node_stop 2
must write 1 alone 50
log_mark 3
must node_kill 1
must wait_until 60 log_adds 3 "primary = no"

must kill -STOP "$(node_pid 3)"
expect "the operator can say that it is gone" recover --without-arbitrator
must recover # withdraws that
must bootstrap
must wait_until 90 node_is_up_or_dead 2
expect "a silent arbitrator fails the bootstrap" log_adds 2 "the arbitrator arbitrator3 has not answered"
must node_is_dead 2
node_kill 2

must bootstrap
must wait_until 60 log_adds 2 "Waiting for the arbitrator arbitrator3"
must kill -CONT "$(node_pid 3)"
must node_wait 2
expect_same "a late arbitrator's commits are fetched" 50 "$(rows 2)"

must node_wipe 1
must node_start 1
must wait_until 60 arbitrator_counts 3 2
must node_stop 2
for i in 1 3; do node_kill $i; done
must recover --without-arbitrator
must bootstrap
expect "an arbitrator that is gone for good is not needed" node_wait 2
expect "  which is logged" log_adds 2 "Bootstrapping without the arbitrator arbitrator3"
expect "  and holds for this bootstrap only" test ! -e "$(node_dir 2)/data/lockstep-no-arbitrator.dat"
