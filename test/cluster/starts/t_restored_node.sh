# All nodes are stopped, one is restored from a backup and bootstrapped, and the other two start as they are. They keep their
# data and form no second cluster. Both ways out that they name work.
# shellcheck shell=bash source=test/cluster/lib/start.sh
. "$(dirname "$0")/lib/start.sh"
. "$(dirname "$0")/lib/ctl.sh"
test_begin
must with_plugin
must cluster_start 3
must keys_table 1 t.k
must write 1 backup 3
must node_backup 1 "$LS_WORK/backup"
must write 1 later 4

# restore HOW: stops all nodes in that way, and starts them as the usual procedure does.
restore() {
    local i
    must tables_equal "1 2 3" t.k
    [ "$1" = node_stop ] || kill -STOP "$(node_pid 1)" "$(node_pid 2)" "$(node_pid 3)"
    for i in 1 2 3; do must "$1" "$i"; done
    must put 1 "$LS_WORK/backup"
    must server_owns "$(data_of 1)"
    must node_start 1 --wsrep-new-cluster
    log_mark 2 3
    for i in 2 3; do node_launch "$i"; done
    has_decided() { log_adds "$1" "runs another cluster of this name" || node_is_synced "$1"; }
    for i in 2 3; do
        must wait_until 90 has_decided "$i"
        expect "node$i forms no second cluster" eval "runs_unsynced $i && ! log_adds $i 'New COMPONENT: primary = yes'"
        expect "  and names both ways out" log_adds "$i" "node1 at .* stop that cluster, and restart this node. To replace them .* 'lockstepctl follow' here"
    done
}

say "  after a crash, the restore is called off"
restore node_kill
expect "status shows it" eval 'exits_with 1 ctl_local 2 status && ctl_said "runs another cluster of this name"'
must node_stop 1
for i in 2 3; do expect "node$i waits on while the restored node is down" wait_until 60 log_adds "$i" "has run at one of the cluster's addresses"; done
expect "so that one can restart" node_start 1
expect "  and is still the only cluster" eval '! log_adds 2 "New COMPONENT: primary = yes"'
must node_stop 1
for i in 2 3; do node_kill "$i" && node_launch "$i"; done
for i in 2 3; do expect "after the advised restart, node$i resumes" node_wait "$i"; done
expect_same "  with every commit" "7 7" "$(rows 2) $(rows 3)"
expect "follow refuses a node in a primary component" eval 'exits_with 4 ctl_local 2 follow --yes && ctl_said "in a primary component"'
mark_safe 1
log_mark 1
node_launch 1 --wsrep-new-cluster
expect "the restored node is not bootstrapped beside them" ends_within 60 1
expect "  and says why" log_adds 1 "Not bootstrapping the cluster: node[23] at .* runs another cluster of this name"
must node_wipe 1
must node_start 1

say "  after clean stops, the nodes follow"
restore node_stop
expect "follow asks first" exits_with 4 ctl_local 2 follow
expect "  and names the loss" ctl_said "will be lost"
for i in 2 3; do
    pid=$(node_pid "$i")
    expect "one command makes node$i follow" exits_with 0 ctl_local "$i" follow --yes
    expect_same "  in the same process, with the restored rows" "$pid 3" "$(node_pid "$i") $(rows "$i")"
    expect "  and only once" test ! -e "$(data_of "$i")/lockstep-follow.dat"
done
expect "there is one cluster" cluster_wait_size 3 1 2 3

say "  a copy with the cluster's state UUID"
must node_stop 1
must cp -a "$(data_of 1)" "$LS_WORK/cold"
must write 2 after-the-copy 5
for i in 2 3; do must node_stop "$i"; done
must put 1 "$LS_WORK/cold"
must rm "$(data_of 1)"/lockstep*
mark_safe 1
must node_start 1 --wsrep-new-cluster
log_mark 3
node_launch 3
expect "the last node to stop does not resume beside it" ends_within 60 3
expect "  and names both ways out" log_adds 3 "To keep them, stop that cluster .* 'lockstepctl follow'"
node_kill 3
mkfifo "$LS_WORK/start"
exits_with 0 ctl_local 3 follow --yes --start-command="echo go >$LS_WORK/start" &
follower=$!
timeout 60 cat "$LS_WORK/start" >/dev/null && node_launch 3
expect "follow starts it" wait "$follower"
expect_same "  with the copy's rows" 3 "$(rows 3)"

# With systemd, the command would start the machine's unit.
if [ ! -d /run/systemd/system ]; then
    must node_stop 3
    expect "without a start command, it starts the server of its option file" exits_with 0 ctl_local 3 follow --yes
    LS_PID[3]=$(cat "$(sql 3 "SELECT @@pid_file")")
    expect_same "  which returns to its own cluster with its rows" 3 "$(rows 3)"
fi
