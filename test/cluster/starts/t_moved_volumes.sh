# Two of three nodes return on their volumes with new addresses and lists, as recreated containers do. Neither init nor join has
# set them up. Each way that their log names gives the cluster its quorum back.
# shellcheck shell=bash source=test/cluster/lib/start.sh
. "$(dirname "$0")/lib/start.sh"
. "$(dirname "$0")/lib/ctl.sh"
test_begin
must with_plugin
must spaces_make 9
must cluster_start 3
must keys_table 1 t.k
must write 1 first 3

# recreate A B: nodes 1 and 2 crash together, and start on these machines.
recreate() {
    local i machine
    must tables_equal "1 2 3" t.k
    kill -STOP "$(node_pid 1)" "$(node_pid 2)"
    for i in 1 2; do
        node_kill "$i"
        machine=${*:i:1}
        LS_SPACE[former$machine]=${LS_SPACE[$i]} # so that the former one is removed at the end
        LS_SPACE[$i]=${LS_SPACE[$machine]} LS_HOST[$i]=${LS_HOST[$machine]}
        unset "LS_SPACE[$machine]"
    done
    log_mark 1 2
    for i in 1 2; do node_configure "$i" && node_launch "$i"; done
    for i in 1 2; do must wait_until 90 log_adds "$i" "This node is on another machine.*run 'lockstepctl move'"; done
    must wait_until 30 not_primary 3
}
all_serve() { node_wait 1 && node_wait 2 && wait_until 60 cluster_wait_size 3 1 2 3 && write 1 "$1" 1; }

say "  by the command"
recreate 4 5
expect "move asks first" exits_with 4 ctl_local 1 move
expect "it cannot edit these settings" eval 'exits_with 4 ctl_local 1 move --yes --address 10.0.0.9 && ctl_said "Set wsrep_node_address"'
expect "it confirms the move" exits_with 0 ctl_local 1 move --yes
expect "the waiting servers resume, without a restart" all_serve command
expect "  by IST" came_back_by_ist 1 2
expect "the confirmation is used up" test ! -e "$(data_of 1)/lockstep-moved.dat"
expect "a repeated command changes nothing" eval 'exits_with 0 ctl_local 1 move --yes && ctl_said "Nothing was changed"'

say "  by the setting"
former=$(node_host 2)
recreate 6 7
setting=$(grep -o 'node.moved_to=[^ ]*' "$(node_log 2)" | tail -n 1)
must node_stop 2
log_mark 2
node_launch 2 "$(with_option 2 "node.moved_to=$former")"
expect "another address confirms nothing" wait_until 60 log_adds 2 "This node is on another machine"
must node_stop 2
node_launch 2 "$(with_option 2 "$setting")"
expect "the value from the log does" all_serve setting

say "  by recover"
recreate 8 9
must ctl_exits 0 3 recover --yes
expect "it names the nodes that have joined" ctl_said "node1 was waiting, and has joined"
expect "  and advises no rebuild" eval "! grep -q Rebuild $LS_WORK/ctl.out"
expect "all nodes serve" all_serve recover
expect_same "with every commit" "6 6 6" "$(rows 1) $(rows 2) $(rows 3)"
