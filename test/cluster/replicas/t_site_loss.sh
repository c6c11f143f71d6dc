# shellcheck shell=bash
# The first site is cut off and goes on writing. The standby takes over from its most advanced node. One node of the old
# site then reaches it, which stops that whole site for good. Every acknowledged row is in the new site or can be read.
. "$(dirname "$0")/replicas/site.sh"
test_begin
must spaces_make 6
must sites_prepare
must sites_launch
must writers_start a 1 2 3

must space_cut 4
must load_grows a
must write 1 ahead 5
must tables_equal 5 t.k
must spaces_split 4 5 6
must space_mend 4
must load_grows a
for i in $STANDBY; do must wait_until 30 not_primary "$i"; done
expect "the standby does not take over by itself" takes_no_write 5
expect "recover on the node that is behind" ctl_exits 0 4 recover --yes --connect-timeout 2
expect "continues from another" ctl_said "^The cluster would continue from node[56] "
expect "names the nodes that may have more" ctl_said "^Missing: .*node1"
expect "and waits for the votes" ctl_said "is the primary site, with [3] voter"
expect_same "node4 has what it had missed" 5 "$(keys_on 4 | grep -c ^ahead)"
must writers_start b 4 5 6
expect "the old site writes while it cannot reach the new one" load_grows a

log_mark 1 2 3
for i in 2 3; do
    for k in $STANDBY; do must space_deafen "$i" "$k"; done
done
must spaces_join
expect "node1 reaches the new site" wait_until 60 refuses_to_join 1
for i in 2 3; do expect "node$i stops with it" wait_until 10 not_primary $i; done
count=$(load_count a)
for i in 2 3; do
    node_kill $i
    log_mark $i
    node_launch $i
done
for i in 2 3; do expect "node$i remembers it after a restart" wait_until 60 log_adds $i "another site has taken over"; done
expect_same "the old site has acknowledged nothing more" "$count" "$(load_count a)"
writers_stop a
for i in 2 3; do node_kill $i; done # node2's log may be longer, which is another reason to refuse
mark_safe 3
node_launch 3 --wsrep-new-cluster
expect "nor can it be bootstrapped by habit" wait_until 60 log_adds 3 "not bootstrapping: another site has taken over"
node_kill 3
for i in 2 3; do node_launch $i; done

for i in 2 3; do must space_heal $i; done
for i in 2 3; do expect "node$i keeps its commits too" wait_until 60 refuses_to_join $i; done
{ keys_on 4 && for i in $FIRST; do own_commits "$i"; done; } | sort -u >"$LS_WORK/found"
expect_silent "every acknowledged row is in the new site, or is shown by the printed command" \
    comm -23 <(sort "$LS_WORK/load.a") "$LS_WORK/found"
expect_silent "which shows none that the new site has" comm -12 <(keys_on 4) <(own_commits 1)
node_kill 1
log_mark 1
node_launch 1 "$(with_option 1 "log.discard=$(status 4 wsrep_cluster_state_uuid):1")"
expect "another name discards nothing" wait_until 60 refuses_to_join 1
for i in $FIRST; do must discard_and_join "$i"; done
expect "the old site is the standby" roles_become "4 5 6" "1 2 3"
expect "and can have the votes back" ctl_exits 0 4 switchover --site default --yes
must roles_become "1 2 3" "4 5 6"
writers_stop b
expect "no row of the new site is lost" nothing_lost b 1 t.k
expect "all nodes have the same rows" tables_equal "$ALL" t.k
