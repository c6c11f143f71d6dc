# The checks of `ahead_faults`, for a table with partitions and subpartitions.
# shellcheck shell=bash source=test/cluster/ddl/t_ahead_faults.sh
AHEAD_PARTITIONED=yes
. "$(dirname "$0")/ddl/t_ahead_faults.sh"
