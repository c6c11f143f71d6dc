# The test ddl_everyday with server.patches=no, where an applier cannot see the errors that its server hides.
# shellcheck shell=bash source=test/cluster/ddl/t_ddl_everyday.sh
export LOCKSTEP_SERVER_PATCHES=no
. "$(dirname "$0")/ddl/t_ddl_everyday.sh"
