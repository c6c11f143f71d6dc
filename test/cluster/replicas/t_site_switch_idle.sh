# shellcheck shell=bash
# A switchover on an idle cluster: to a site that has just frozen, and to one that has just had its SST.
FIRST=1 STANDBY=2
. "$(dirname "$0")/replicas/site.sh"
test_begin
must sites_prepare
must sites_launch

kill -STOP "$(node_pid 2)"
expect "a switchover to a frozen site fails" refused 1210 1 "SET GLOBAL wsrep_provider_options='cluster.site=b'"
expect "and leaves nothing undecided" test -z "$(status 1 lockstep_switching_to)"
expect "the healthy site takes writes" write 1 frozen 1
kill -CONT "$(node_pid 2)"
expect "the site's late answers move no votes" roles_become 1 2
must write 1 thawed 1

must node_stop 2
rm "$(data_of 2)/grastate.dat"
must node_start 2
must roles_become 1 2
expect "a switchover needs no write after an SST" ctl_exits 0 1 switchover --site b --yes
expect "the nodes have their new roles" roles_become 2 1
expect "and the same rows" tables_equal "$ALL" t.k
