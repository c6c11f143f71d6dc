# shellcheck shell=bash
# A kill or a cut before, in the middle of and after a switchover: the command finishes it when it is repeated, no
# acknowledged row is lost, and nodes that were down get their new roles.
. "$(dirname "$0")/replicas/site.sh"
test_begin
must spaces_make 6
NODE_OPTIONS="${NODE_OPTIONS:+$NODE_OPTIONS;}socket.compression=no"
must sites_prepare
must sites_launch
must writers_start a 1 2 3 4 5 6

start_all() {
    local i
    for i in "$@"; do node_launch "$i"; done
    for i in "$@"; do node_wait "$i" 120 || return 1; done
}
leader_of() { status "$1" lockstep_leader | tr -dc 0-9; }
# finishes NODE SITE VOTERS REPLICAS
finishes() {
    expect "the repeated command finishes it" ctl_exits 0 "$1" switchover --site "$2" --yes --timeout 60
    expect "all nodes have their roles" roles_become "$3" "$4"
    expect "writes go on" load_grows a
}

say "  before: most of the standby is down"
for i in 5 6; do node_kill $i; done
expect "the switchover is refused" ctl_exits 4 1 switchover --site b --yes --timeout 3
expect "for want of a quorum" ctl_said "Site b would have no quorum"
expect "the cluster refuses it too" refused 1210 1 "SET GLOBAL wsrep_provider_options='cluster.site=b'"
expect "writes go on" load_grows a

say "  before: one node of each site is down"
must start_all 5
node_kill 3
expect "the switchover is made" ctl_exits 0 1 switchover --site b --yes
expect "without them" roles_become "4 5" "1 2"
for i in 1 2 4 5; do node_kill $i; done
log_mark 3 6
for i in 1 2 3 6; do node_launch $i; done
for i in 3 6; do must wait_until 60 waits $i; done
sleep 5
expect "after an outage, the old site forms no primary component" eval '! node_is_synced 1 && ! node_is_synced 2 && ! node_is_synced 3'
must start_all 4 5
expect "the nodes that were down get their new roles" roles_become "4 5 6" "1 2 3"

say "  in the middle: the link is cut"
must half_switch 4 default
must wait_until 30 not_primary 4
for i in $ALL; do expect "node$i takes no write" takes_no_write "$i"; done
expect "the command cannot go on" ctl_exits 4 4 switchover --site default --yes --timeout 1
expect "and says what it waits for" ctl_said "A switchover to site default is incomplete"
must spaces_join
finishes 1 default "1 2 3" "4 5 6"

say "  in the middle: the leader is killed"
leader=$(leader_of 1)
must half_switch 1 b
node_kill "$leader"
must spaces_join
expect "the other nodes finish it" ctl_exits 0 4 switchover --site b --yes --timeout 60
must start_all "$leader"
finishes "$leader" b "4 5 6" "1 2 3"

say "  in the middle: all nodes are killed"
must half_switch 4 default
for i in $ALL; do node_kill "$i"; done
must spaces_join
must start_all 1 2 3 4 5 6
finishes 4 default "1 2 3" "4 5 6"

say "  after: the new leader is killed, and the link is cut"
must sql 1 "SET GLOBAL wsrep_provider_options='cluster.site=b'"
# shellcheck disable=SC2016 # for eval
must wait_until 30 eval '[[ $(leader_of 4) = [456] ]]'
leader=$(leader_of 4)
must roles_become "4 5 6" ""
node_kill "$leader"
must spaces_split 4 5 6
expect "the new site goes on alone" load_grows a
must spaces_join
must start_all "$leader"
finishes 1 b "4 5 6" "1 2 3"

say "  in the middle: the other site is lost for good"
must half_switch 4 default
for i in $FIRST; do node_kill "$i"; done
for i in $STANDBY; do must wait_until 30 not_primary "$i"; done
expect "recover takes the votes back" ctl_exits 0 4 recover --yes --connect-timeout 2
must spaces_join
must start_all 1 2 3
expect "and the lost site returns as the standby" roles_become "4 5 6" "1 2 3"

expect "writes go on" load_grows a
writers_stop a
expect "no acknowledged row is lost" nothing_lost a 4 t.k
expect "all nodes have the same rows" tables_equal "$ALL" t.k
