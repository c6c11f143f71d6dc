# locked_ddl on a server whose commands cannot be read. As without patches, it refuses those that need the session's settings.
# shellcheck shell=bash source=test/cluster/ddl/t_locked_ddl.sh
UNHELD=yes
. "$(dirname "$0")/ddl/t_locked_ddl.sh"
