# A history with savepoints under faults and power cuts, while the appliers form groups.
# shellcheck shell=bash source=test/cluster/lib/groups.sh
. "$(dirname "$0")/lib/groups.sh"
needs_groups
test_begin
expect "nothing is found that is promised not to be" "$LS_ROOT/test/history/run" --provider "$PROVIDER" --groups --snapshot \
    --cnf innodb-flush-log-at-trx-commit=1 --seconds 25 --faults kill,stop,power,power_all
