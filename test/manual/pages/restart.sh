# docs/operating/upgrade.md: the rolling restart, and stopping and starting the whole cluster. Neither needs an SST.
ssts=$(sst_counts 1 2 3)
must [ "$ssts" = "0 1 1" ]
section operating/upgrade.md "Rolling restart"
pid=$(server_pid 1)
EXIT=3 EDIT='s/lockstepctl drain/& --socket=\/run\/absent.sock/' step 1 "lockstepctl drain"
expect_same "if the drain fails, the server is not restarted" "$pid" "$(server_pid 1)"
rolling_restart 1 2 3
expect_different "otherwise it is" "$pid" "$(server_pid 1)"
shell 1 "lockstepctl status"
says "healthy, 3 members"

section operating/upgrade.md "Stop and start the whole cluster"
TOGETHER=1 step "1 2 3" "systemctl stop mariadb"
step "3 1 2" "systemctl start --no-block mariadb"
expect "the cluster is back" all_synced 1 2 3
expect "with its row" has_items 2 1
expect_same "no node has received an SST" "$ssts" "$(sst_counts 1 2 3)"
