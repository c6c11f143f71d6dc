# shellcheck shell=bash
# Commits that cannot be re-applied after a crash: a streamed one, one that a sound node has, and one that the operator discards.
REAPPLY="more" exec bash "$(dirname "$0")/t_reapply.sh"
