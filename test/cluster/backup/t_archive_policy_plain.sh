# The same as archive_policy, in a plain directory.
ARCHIVE_SCHEME=
. "$(dirname "$0")/backup/t_archive_policy.sh"
