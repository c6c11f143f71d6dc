# shellcheck shell=bash
# A Galera cluster with a dead node, and with a fence.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/monitoring/missing_by_address.sh"
PROVIDER=/usr/lib/galera/libgalera_smm.so
NODE_CNF=loose-plugin-wsrep-provider=ON # as MariaDB 11 has it by default
test_begin
must cluster_start 3
check_missing_by_address "Galera does not remember"
check_fence lockstep
