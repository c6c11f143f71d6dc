# locked_ddl on nodes without patches, which refuse the statements that need the session's settings.
# shellcheck shell=bash source=test/cluster/ddl/t_locked_ddl.sh
UNHELD=yes
export LOCKSTEP_SERVER_PATCHES=no
. "$(dirname "$0")/ddl/t_locked_ddl.sh"
