# shellcheck shell=bash
# admin-login gives a Galera cluster the same login, also to a node that joins by mariabackup.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/admin.sh"
PROVIDER=/usr/lib/galera/libgalera_smm.so
SST=mariabackup
test_begin
must debian_cluster
login_spreads
