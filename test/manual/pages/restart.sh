# docs/operating/upgrade.md: the rolling restart, and stopping and starting the whole cluster; the planned work of
# load-balancers.md. None needs an SST.
ssts=$(sst_counts 1 2 3)
must [ "$ssts" = "0 1 1" ]
section operating/load-balancers.md "Choose the writer"
step 1 "lockstepctl switchover db2"
prints "db2 is the writer"
is_writer() { on "$1" mariadb -Ne "SHOW STATUS LIKE 'lockstep_writer'" | grep -q ON; }

section operating/upgrade.md "Rolling restart"
pids=$(for i in 1 2 3; do server_pid $i; done)
TOGETHER=1 step "1 2 3" "lockstepctl restart"
expect_same "every server is a new one" 0 "$(for i in 1 2 3; do server_pid $i; done | grep -cxFf <(echo "$pids"))"
shell 1 "lockstepctl status"
says "healthy, 3 members"
expect "db2 is the writer again" wait_until 30 is_writer 2

section operating/load-balancers.md "Drain a node"
step 2 "lockstepctl drain"
shell 1 "lockstepctl status"
says "db2.*drained"
step 2 "lockstepctl undrain"
shell 1 "lockstepctl switchover --any"

section operating/upgrade.md "Stop and start the whole cluster"
TOGETHER=1 step "1 2 3" "systemctl stop mariadb"
step "3 1 2" "systemctl start --no-block mariadb"
expect "the cluster is back" all_synced 1 2 3
expect "with its row" has_items 2 1
expect_same "no node has received an SST" "$ssts" "$(sst_counts 1 2 3)"
