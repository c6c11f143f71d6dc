# shellcheck shell=bash
# The survivor's files were copied and it has another name, so it is taken for a copy. `recover` still keeps its plan: the
# commits that only the arbitrator has are not lost. A plain bootstrap of a copy needs no arbitrator.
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
bootstrap() { log_mark 2 && node_launch 2 --wsrep-new-cluster --wsrep-node-name=moved; }

must node_stop 2
must cp -a "$(data_of 2)" "$LS_WORK/copy"
must write 1 alone 50
log_mark 3
must node_kill 1
must wait_until 60 log_adds 3 "primary = no"

must kill -STOP "$(node_pid 3)"
must put 2 "$LS_WORK/copy"
must recover
must bootstrap
must wait_until 90 node_is_up_or_dead 2
must log_adds 2 "it is taken for a copy"
expect "a silent arbitrator fails the recovery" log_adds 2 "the arbitrator arbitrator3 has not answered"
must node_is_dead 2
node_kill 2

must kill -CONT "$(node_pid 3)"
must recover
must bootstrap
must node_wait 2
expect_same "once it runs, its commits are fetched" 50 "$(rows 2)"
expect "  and the mark is gone" test ! -e "$(data_of 2)/lockstep-with-arbitrator.dat"

node_kill 3
must put 2 "$LS_WORK/copy"
must recover
must recover --without-arbitrator
must bootstrap
expect "the operator can say that it is gone" node_wait 2

must put 2 "$LS_WORK/copy"
must mark_safe 2
must bootstrap
expect "a plain bootstrap of a copy goes on without it" node_wait 2
