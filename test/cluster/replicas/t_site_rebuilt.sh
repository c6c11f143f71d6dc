# shellcheck shell=bash
# Two nodes of the old site are rebuilt by SST during the cut, so its commits are in their databases and not in their logs.
FIRST="1 2" STANDBY=3
. "$(dirname "$0")/replicas/site.sh"
test_begin
must spaces_make 3
must sites_prepare
must sites_launch
must spaces_split 3
must write 1 lone 4
must rebuild_by_sst 2
must rebuild_by_sst 1
must wait_until 30 not_primary 3
must ctl_exits 0 3 recover --yes --connect-timeout 1
must write 3 new 40
must node_stop 2
must write 1 late 2
must node_stop 1
must spaces_join

log_mark 1 2
for i in 1 2; do node_launch $i; done
for i in 1 2; do expect "node$i keeps its commits" wait_until 60 refuses_to_join $i; done
expect "node2 says that its log lacks them" log_adds 2 "log has none of them"
expect_same "node1's command shows those in its log" "late-1 late-2" "$(own_commits 1 | xargs)"
expect "and it says where the others are" log_adds 1 "Those before seqno"
must discard_and_join 2
expect "with the name, node2 joins" tables_equal "2 3" t.k
