# The data nodes are rebuilt as a new cluster of the same name, and the arbitrator keeps the files of the former one. It runs
# but stays out, which every node reports, until its directory is emptied as it advises.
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
must write 1 former 2
for i in 3 2 1; do node_kill $i; done
for i in 1 2; do must node_wipe $i; done
must node_start 1 --wsrep-new-cluster
must node_start 2
expect "the new cluster is healthy" eventually ctl_exits 0 1 status
must arbitrator_launch 3
reports() { ctl_exits 1 "$1" status && ctl_said "runs at .*, but has not joined the cluster"; }
for i in 1 2; do expect "node$i reports the arbitrator" eventually reports $i; done
expect "which says what to do" log_says 3 "empty the arbitrator's directory|restart the arbitrator with an empty directory"
node_kill 3
must find "$(arbitrator_state 3)" -mindepth 1 -delete
must arbitrator_launch 3
expect "it then joins" wait_until 60 arbitrator_counts 3 1
expect "and the cluster is healthy" eventually ctl_exits 0 1 status
