# The checks of `single_sync` with log_bin, where InnoDB would sync each prepare. commit.early has no effect with it.
# shellcheck shell=bash source=test/cluster/commits/t_single_sync.sh
MORE_CNF=$'log-bin=bin\nlog-slave-updates'
NODE_OPTIONS="commit.early=yes;"
. "$(dirname "$0")/commits/t_single_sync.sh"
expect_same "no commit was early" 0 "$(status 1 lockstep_early_commits)"

last_xid() { sql 1 "SHOW BINLOG EVENTS IN '$(sql 1 "SHOW MASTER STATUS" | cut -f 1)'" | grep -oE 'xid=[0-9]+' | tail -n 1; }
expect_same "an Xid is the seqno" "xid=$(status 1 wsrep_last_committed)" "$(last_xid)"
