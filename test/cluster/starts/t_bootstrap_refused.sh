# shellcheck shell=bash
# pc.bootstrap returns an error if it forms no primary component. On a primary node it succeeds, as kolla-ansible expects.
# shellcheck source=test/cluster/lib/start.sh
. "$(dirname "$0")/lib/start.sh"
test_begin
must with_plugin
NODES=2
must cluster_start 2
must keys_table 1 t.k
force="SET GLOBAL wsrep_provider_options='pc.bootstrap=yes'"
expect "it succeeds on a primary node" sql 1 "$force"

must arbitrator_launch 3
must wait_until 60 arbitrator_counts 3 1
must sql 2 "SET GLOBAL wsrep_provider_options='pc.weight=5'"
must tables_equal "1 2" t.k
log_mark 1 3
must node_kill 2
must wait_until 60 not_primary 1
must wait_until 60 log_adds 3 "primary = no"
must kill -STOP "$(node_pid 3)"
expect "it fails if a connected arbitrator does not answer" refused 1210 1 "$force"
expect "  and the node stays non-primary" not_primary 1
must kill -CONT "$(node_pid 3)"
expect "it succeeds once that answers" sql 1 "$force"
must node_wait 1

must sql 1 "SET GLOBAL wsrep_cluster_address=''"
expect "it fails on a disconnected node" refused 1210 1 "$force"
