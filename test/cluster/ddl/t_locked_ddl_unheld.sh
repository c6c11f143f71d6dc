# locked_ddl on a server whose commands cannot be read, so that none is held: the provider refuses statements before they are replicated.
# shellcheck shell=bash source=test/cluster/ddl/t_locked_ddl.sh
UNHELD=yes
. "$(dirname "$0")/ddl/t_locked_ddl.sh"
