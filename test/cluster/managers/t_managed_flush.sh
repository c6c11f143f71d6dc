# The power cuts of `managed` at innodb_flush_log_at_trx_commit=1, where the logs' sync replaces InnoDB's.
# shellcheck shell=bash source=test/cluster/managers/t_managed.sh
FLUSH_CNF="innodb-flush-log-at-trx-commit=1"
. "$(dirname "$0")/managers/t_managed.sh"
