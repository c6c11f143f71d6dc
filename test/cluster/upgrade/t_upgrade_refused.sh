# shellcheck shell=bash
# This release does not join a cluster of format 8, with its log or without, as a node or as an arbitrator, and leaves the data as it
# was. The test then takes the way out that leads through 0.7.0; start_old_epoch takes the other one.
# shellcheck source=test/cluster/upgrades.sh
. "$(dirname "$0")/upgrades.sh"
test_begin
must with_plugin
NODE_OPTIONS+="cluster.format=8;"
use_release $PREVIOUS
must cluster_prepare 2
release_launch
must sed -i 's/cluster.format=8;//' "$(node_dir 1)/my.cnf" "$(node_dir 2)/my.cnf"
must arbitrator_of "$released" 3
must wait_until 60 arbitrator_counts 3 1
must has_format 1 8
must sql 2 "INSERT INTO t.k VALUES ('before')"
data=$(node_dir 2)/data
contents() { (cd "$data" && cksum grastate.dat t/* "$@") | cksum; }
has_size() { [ "$(status 1 wsrep_cluster_size)" = "$1" ]; }
# goes_back: the previous release opens node2's files, and needs no SST.
goes_back() {
    must sql 1 "INSERT INTO t.k VALUES (UUID())"
    log_mark 2
    must node_start 2 "$old"
    expect "  0.7.0 continues on its files" came_back_by_ist 2
}

say "  a node with its log"
must node_stop 2
before=$(contents "$data"/lockstep-0*.sst)
log_mark 1 2
node_launch 2
expect "it waits, and names both ways out" wait_until 30 log_adds 2 "waiting for .*files have cluster format 8.*$WAYS_OUT"
expect "  outside the cluster" has_size 2
must node_stop 2
expect_same "  its tables, position and log are unchanged" "$before" "$(contents "$data"/lockstep-0*.sst)"
goes_back

say "  a node without its log"
must node_stop 2
must rm "$data"/lockstep-*.sst "$data"/lockstep-identity.log
before=$(contents)
log_mark 2
node_launch 2
expect "it exits" ends_within 60 2
expect "  and names both ways out" log_adds 2 "Not joining the cluster: it has cluster format 8.*$WAYS_OUT"
node_kill 2
expect_same "  its tables and position are unchanged" "$before" "$(contents)"
expect "  the cluster does not keep it" wait_until 30 has_size 2
goes_back

say "  the arbitrator"
must node_stop 3
must cp -a "$(arbitrator_state 3)" "$LS_WORK/state"
log_mark 3
must arbitrator_of "$built" 3
expect "it waits, and names both ways out" wait_until 30 log_adds 3 "files have cluster format 8.*$WAYS_OUT"
expect "  outside the cluster" has_size 2
must node_stop 3
expect "  its log is unchanged" diff -r -x 'lockstep-identity.*' -x '*.txt' "$LS_WORK/state" "$(arbitrator_state 3)"
must arbitrator_of "$built" 4
expect "a new one exits" ends_within 30 4
expect "  and names both ways out" log_says 4 "Not joining the cluster: it has cluster format 8.*$WAYS_OUT"
must arbitrator_of "$released" 3
expect "0.7.0 continues on the first one's files" wait_until 60 arbitrator_counts 3 1

say "  the way through 0.7.0"
CTL=$released/lockstepctl expect "its upgrade-format works" eventually ctl_exits 0 1 upgrade-format --yes
must wait_until 10 has_format 2 9
must node_stop 3
must arbitrator_of "$built" 3
expect "the arbitrator is upgraded" wait_until 60 arbitrator_counts 3 1
swap kill 2 1
swap stop 1 2
expect "the nodes are equal" tables_equal "1 2" t.k
