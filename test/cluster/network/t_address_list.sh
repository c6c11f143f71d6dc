# A cluster address as Galera takes it: hosts without a port beside base_port, an entry 0.0.0.0, and blanks between
# the hosts. The same for the arbitrator.
. "$(dirname "$0")/lib.sh"
test_begin
must spaces_make 3
node_group_port() { echo 41067; }
cluster_address() { echo "gcomm://$LS_NET.1 $LS_NET.2,0.0.0.0:4567"; }
arbitrator_address() { cluster_address; }
ARBITRATOR_OPTIONS="base_port=41067"
START_TIMEOUT=30

must cluster_start 2
expect "the servers have found each other" cluster_wait_size 2 1 2
must arbitrator_launch 3
expect "and so has the arbitrator" cluster_wait_size 3 1 2
for i in 1 2 3; do expect "node$i has not dialled 4567" eval "! log_says $i 'tcp://[0-9.]*:4567'"; done
