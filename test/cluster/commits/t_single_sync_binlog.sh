# The checks of `single_sync` with log_bin, where InnoDB would sync each prepare. commit.early has no effect with it.
# shellcheck shell=bash source=test/cluster/commits/t_single_sync.sh
MORE_CNF=$'log-bin=bin\nlog-slave-updates'
NODE_OPTIONS="commit.early=yes"
. "$(dirname "$0")/commits/t_single_sync.sh"
expect_same "no commit was early" 0 "$(status 1 lockstep_early_commits)"
