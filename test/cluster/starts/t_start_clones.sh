# The disks of two running nodes are copied to other machines, with their names. The copies form no quorum. If they also have
# their originals' hardware addresses they do, and production's primary component does not yield to them.
# shellcheck source=test/cluster/lib/start.sh
. "$(dirname "$0")/lib/start.sh"
test_begin
must spaces_make 5
must cluster_start 3
must keys_table 1 t.k
must write 1 production 5
must tables_equal "1 2 3" t.k
must spaces_split 4 5

kill -STOP "$(node_pid 1)" "$(node_pid 2)"
for i in 1 2; do must cp -a "$(data_of "$i")" "$LS_WORK/disk$i"; done
kill -CONT "$(node_pid 1)" "$(node_pid 2)"
launch_copies() {
    for i in 4 5; do must put "$i" "$LS_WORK/disk$((i - 3))"; done
    for i in 4 5; do node_launch "$i" "--wsrep-node-name=node$((i - 3))"; done
}
for i in 4 5; do must node_prepare "$i" && must lists "$i" 1 2 3 4 5; done

# restart_in_turn: production's nodes, and each is away long enough for its copy to connect.
restart_in_turn() {
    local i
    for i in "$@"; do
        must node_stop "$i"
        sleep 4
        expect "node3 takes writes without node$i" write 3 "without-$i-$RANDOM" 1
        expect "node$i returns" node_start "$i"
        expect "and replaces its copy's connection" wait_until 30 log_adds 3 "connection established to .*//$(node_host "$i"):"
    done
}

launch_copies
has_decided() { log_adds "$1" "This node is on another machine" || node_is_synced "$1"; }
for i in 4 5; do
    must wait_until 90 has_decided "$i"
    expect "the copy on machine $i waits" runs_unsynced "$i"
done
expect "and says what to do after a real move" log_adds 4 "on another machine.*run 'lockstepctl recover' there"

say "  as if the cluster had moved"
node_kill 4
must mark_safe 4
must node_start 4 --wsrep-new-cluster --wsrep-node-name=node1
expect "once one is bootstrapped, the other joins it" node_wait 5
expect_same "with the rows" 5 "$(rows 5)"

say "  with the originals' hardware addresses"
hardware() { in_space "$1" ip -br link show eth0 | awk '{print $3}'; }
own=("$(hardware 4)" "$(hardware 5)")
for i in 4 5; do node_kill "$i" && must in_space "$i" ip link set eth0 address "$(hardware $((i - 3)))"; done
launch_copies
for i in 4 5; do expect "a machine that has only a new address resumes: $i" node_wait "$i"; done
for i in 4 5; do must in_space "$i" ip link set eth0 address "${own[i - 4]}"; done
must write 4 copy 20
log_mark 1 2 3
must spaces_join
restart_in_turn 1 2
for i in 4 5; do node_kill "$i"; done
for i in 1 2 3; do
    expect "node$i has not yielded" eval "! log_adds $i 'has diverged|log.discard'"
    expect_same "node$i has production's rows" 7 "$(rows "$i")"
done
