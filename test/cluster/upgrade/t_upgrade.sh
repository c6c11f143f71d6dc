# shellcheck shell=bash
# A cluster of the previous release is upgraded node by node under load. It keeps its format and the way back until an
# operator raises the format, which is refused while a member is too old. After that the old release stays out.
# shellcheck source=test/cluster/lib/upgrades.sh
. "$(dirname "$0")/lib/upgrades.sh"
test_begin
must with_plugin
cluster_of_release $PREVIOUS

swap stop 1 2
swap kill 2 1
expect "the cluster keeps its format" has_format 1 10
expect_same "the status names the obstacle" "node node3 supports only format 10" "$(status 1 lockstep_format_obstacle)"
expect "and what raising would enable" is_value "$(status 1 lockstep_format_enables)"
for i in 1 3; do
    expect "lockstepctl on node$i shows old and new nodes" eventually ctl_exits 0 "$i" status --json
    expect "as members" ctl_json '[(n["name"], n["member"], n["sql"]) for n in j["nodes"]] == [("node%d" % i, True, True) for i in (1, 2, 3)]'
    expect "and does not raise the format" ctl_exits 4 "$i" upgrade-format --yes
done
expect "raising is refused" eval '! raise 2 11'
expect "with the node's name" log_says 2 "Not raising the cluster format to 11: node node3 supports only format 10"
swap stop 3 1

# All are new. Neither an outage nor a bootstrap takes the way back.
for i in 3 2 1; do must node_stop "$i"; done
must cluster_launch
expect "a bootstrap keeps the format" has_format 1 10
swap kill 3 1 "$old"
changes 3

must order_note
for i in 1 2 3; do node_kill $i; done
node_launch 3 "$old"
node_launch 2
for i in 3 2; do expect "after a crash of all, node$i serves without the third" node_wait $i 120; done
must sql 2 "INSERT INTO t.k VALUES ('after the crash')"
must node_start 1
expect "in the same history, and not behind" order_kept "1 2 3"
swap stop 3 2

leader=$(status 1 lockstep_leader | tr -dc 0-9)
view=$(status 1 wsrep_cluster_conf_id)
expect "a follower can raise it" raise $((leader % 3 + 1)) 11
for i in 1 2 3; do expect "node$i has format 11" wait_until 10 has_format "$i" 11; done
expect_same "without a view" "$view" "$(status 1 wsrep_cluster_conf_id)"
expect "it cannot be lowered" eval '! raise 1 10'

must node_stop 3
log_mark 1 2 3
node_launch 3 "$old"
expect "the old release does not start on the new files" ends_within 30 3
expect "and says why" log_adds 3 "written by a newer version"
must node_start 3
expect "it has left them whole" came_back_by_ist 3
must node_wipe 3
node_launch 3 "$old"
expect "an empty node of the old release is refused" wait_until 30 log_says 3 "the cluster format is newer than this node supports"
node_kill 3
expect "the same rows everywhere" tables_equal "1 2" t.k t.s
