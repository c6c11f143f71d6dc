# shellcheck shell=bash
# Commits that cannot be re-applied after a crash: a streamed one, one that a sound node has, and one that the operator discards.
REAPPLY="more"
# shellcheck source=test/cluster/crashes/t_reapply.sh
. "$(dirname "$0")/crashes/t_reapply.sh"
