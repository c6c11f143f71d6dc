# shellcheck shell=bash
# This release does not join a cluster of format 9, with its log or without, as a node or as an arbitrator, and leaves the data as it
# was. The test then takes the way out that leads through 0.8.0; start_old_epoch takes the other one.
# shellcheck source=test/cluster/lib/upgrades.sh
. "$(dirname "$0")/lib/upgrades.sh"
test_begin
must with_plugin
NODE_OPTIONS+="cluster.format=9;"
use_release $PREVIOUS
must cluster_prepare 2
release_launch
must sed -i 's/cluster.format=9;//' "$(node_dir 1)/my.cnf" "$(node_dir 2)/my.cnf"
must arbitrator_of "$released" 3
must wait_until 60 arbitrator_counts 3 1
must has_format 1 9
must sql 2 "INSERT INTO t.k VALUES ('before')"
data=$(node_dir 2)/data
contents() { (cd "$data" && cksum grastate.dat t/*) | cksum; }
keep_log() { rm -rf "$LS_WORK/log" && mkdir "$LS_WORK/log" && cp "$1"/lockstep-0*.sst "$LS_WORK/log"; }
# has_kept_log FOLDER: the same segments, but for the end mark of 112 bytes, which every start of any release writes again.
has_kept_log() {
    local file
    values_are '=' "$(cd "$LS_WORK/log" && wc -c lockstep-0*.sst)" "$(cd "$1" && wc -c lockstep-0*.sst)" || return 1
    for file in "$1"/lockstep-0*.sst; do cmp -l "$file" "$LS_WORK/log/${file##*/}"; done |
        awk 'NR == 1 { first = $1 } $1 < first || $1 >= first + 112 { exit 1 }'
}
has_size() { [ "$(status 1 wsrep_cluster_size)" = "$1" ]; }
# goes_back: the previous release opens node2's files, and needs no SST.
goes_back() {
    must sql 1 "INSERT INTO t.k VALUES (UUID())"
    log_mark 2
    must node_start 2 "$old"
    expect "  0.8.0 continues on its files" came_back_by_ist 2
}

say "  a node with its log"
must node_stop 2
before=$(contents)
must keep_log "$data"
log_mark 1 2
node_launch 2
expect "it waits, and names both ways out" wait_until 30 log_adds 2 "waiting for .*files have cluster format 9.*$WAYS_OUT"
expect "  outside the cluster" has_size 2
must node_stop 2
expect_same "  its tables and position are unchanged" "$before" "$(contents)"
expect "  and so is its log" has_kept_log "$data"
goes_back

say "  a node without its log"
must node_stop 2
must rm "$data"/lockstep-*.sst "$data"/lockstep-identity.log
before=$(contents)
log_mark 2
node_launch 2
expect "it exits" ends_within 60 2
expect "  and names both ways out" log_adds 2 "Not joining the cluster: it has cluster format 9.*$WAYS_OUT"
node_kill 2
expect_same "  its tables and position are unchanged" "$before" "$(contents)"
expect "  the cluster does not keep it" wait_until 30 has_size 2
goes_back

say "  the arbitrator"
must node_stop 3
must keep_log "$(arbitrator_state 3)"
log_mark 3
must arbitrator_of "$built" 3
expect "it waits, and names both ways out" wait_until 30 log_adds 3 "files have cluster format 9.*$WAYS_OUT"
expect "  outside the cluster" has_size 2
must node_stop 3
expect "  its log is unchanged" has_kept_log "$(arbitrator_state 3)"
must arbitrator_of "$built" 4
expect "a new one exits" ends_within 30 4
expect "  and names both ways out" log_says 4 "Not joining the cluster: it has cluster format 9.*$WAYS_OUT"
must arbitrator_of "$released" 3
expect "0.8.0 continues on the first one's files" wait_until 60 arbitrator_counts 3 1

say "  the way through 0.8.0"
PROVIDER=$released/liblockstep.so expect "its upgrade-format works" eventually ctl_exits 0 1 upgrade-format --yes
must wait_until 10 has_format 2 10
must node_stop 3
must arbitrator_of "$built" 3
expect "the arbitrator is upgraded" wait_until 60 arbitrator_counts 3 1
swap kill 2 1
swap stop 1 2
expect "the nodes are equal" tables_equal "1 2" t.k
