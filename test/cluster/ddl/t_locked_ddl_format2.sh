# locked_ddl in a cluster whose format was not raised: the provider refuses statements before they are replicated.
# shellcheck shell=bash source=test/cluster/ddl/t_locked_ddl.sh
FORMAT=2
. "$(dirname "$0")/ddl/t_locked_ddl.sh"
