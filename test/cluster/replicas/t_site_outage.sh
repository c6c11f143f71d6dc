# shellcheck shell=bash
# Both sites go down, and only the standby returns: recover works on its stopped nodes, and after a kill. The first site
# and its arbitrator restart later, when the new site's log no longer reaches back to the takeover.
FIRST="1 2" STANDBY="3 4"
. "$(dirname "$0")/replicas/site.sh"
test_begin
must spaces_make 5
must sites_prepare
must sites_launch
arbitrator_launch 5
must wait_until 60 arbitrator_counts 5 1
arbitrator_is_standby() { [[ $(status 3 lockstep_members) = *"arbitrator5: Synced, replica"* ]]; }

expect "a switchover" ctl_exits 0 1 switchover --site b --yes
expect "takes the vote from the arbitrator of the first site too" roles_become "3 4" "1 2"
expect "which stays a member" arbitrator_is_standby
must ctl_exits 0 1 switchover --site default --yes
EXTRA_VOTES=1 expect "and gets it back" roles_become "1 2" "3 4"

node_kill 3
must write 1 both 5
must tables_equal "1 4" t.k
node_kill 4
must write 2 own 4
for i in 1 2 5; do node_kill $i; done

position() { "$(ctl_program)" --defaults-file="$(node_dir "$1")/my.cnf" position --json; }
position 3 >"$LS_WORK/3.json"
position 4 >"$LS_WORK/4.json"
expect "the node that is behind is refused" exits_with 4 ctl_recover 3 --yes --start-command= "$LS_WORK/4.json"
expect "in favour of the other" ctl_said "node4 has newer data"
mark_safe 3
log_mark 3
node_launch 3 --wsrep-new-cluster
expect "a plain bootstrap does not take over" wait_until 60 log_adds 3 "not bootstrapping: this node is a replica"
node_kill 3
expect "recover marks the most advanced node" exits_with 0 ctl_recover 4 --yes --start-command= "$LS_WORK/3.json"
expect "after it has given the time of the last commit" ctl_said "^Its last commit is seqno [0-9]+, of "
must node_start 4 --wsrep-new-cluster
node_kill 4
expect "after a kill it is primary by itself" node_start 4
must node_start 3
expect "and the other node of its site votes" roles_become "3 4" ""
expect_same "with all that the site had" 5 "$(keys_on 3 | grep -c ^both)"

# The SSTs leave logs that begin after the takeover.
must write 3 new 300
for i in 3 4; do
    must node_stop $i
    rm "$(data_of $i)/grastate.dat"
    must node_start $i
    must roles_become "3 4" ""
done
expect "the new site's log begins after the takeover" eval '! ctl 3 log --seqno 30- >/dev/null 2>&1'

log_mark 1 2
for i in 1 2; do node_launch $i; done
arbitrator_launch 5
for i in 1 2; do
    expect "node$i keeps its commits" wait_until 60 refuses_to_join $i
    expect_same "and shows them" "own-1 own-2 own-3 own-4" "$(own_commits $i | xargs)"
done
for i in 1 2; do must discard_and_join $i; done
expect "the first site is the standby" roles_become "3 4" "1 2"
expect "its arbitrator keeps those commits too" wait_until 60 log_says 5 "this arbitrator refuses to join"
must node_stop 5
ARBITRATOR_OPTIONS=$(grep -o 'log.discard=[0-9a-f:-]*' "$(node_log 5)" | tail -n 1) must arbitrator_launch 5
expect "with its arbitrator" wait_until 60 arbitrator_is_standby
expect "all nodes have the same rows" tables_equal "$ALL" t.k
