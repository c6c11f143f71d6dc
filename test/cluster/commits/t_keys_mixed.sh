# 'a' and 'a ' conflict between this release and each older one, whichever writes first. Once the format is raised, keys
# that differ in inner spaces stop conflicting. Through an older node, lockstepctl raises the format only to that node's.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/ctl.sh
. "$(dirname "$0")/ctl.sh"
profile_without log_key "the old release has no such option"
test_begin
must with_plugin
pairs() { "$LS_ROOT/test/cluster/key_pairs.py" "$(node_dir "$1")/sock" "$(node_dir "$2")/sock" "${@:3}"; }
for release in 4fc6e78 0a71a58; do
    must "$LS_ROOT/scripts/build-release" $release
    must install -m 644 "$LS_ROOT/build/releases/$release/liblockstep.so" "$LS_WORK/$release.so"
done
must cluster_prepare 3
must node_start 1 "--wsrep-provider=$LS_WORK/4fc6e78.so" --wsrep-new-cluster
must node_start 2 "--wsrep-provider=$LS_WORK/0a71a58.so"
must node_start 3
for old in 1 2; do
    expect "node$old, which is older, writes first" pairs $old 3 older
    expect "and second" pairs 3 $old older
done

must node_stop 1
must node_start 1
expect "upgrade-format works through an older node" wait_until 60 ctl_exits 0 2 upgrade-format --yes
expect "and says that there is a newer format" ctl_said "supports only format 3"
must wait_until 60 log_says 2 "format is raised to 3"
expect "upgrade-format does not take an older node's format for the newest" ctl_exits 4 2 upgrade-format --yes
expect "and names that node" ctl_said "node2 runs a release that supports only format 3"
must node_stop 2
must node_start 2
expect "upgraded nodes conflict alike before the format is raised" pairs 1 2 older
must sql 1 "SET GLOBAL wsrep_provider_options='cluster.raise_format=4'"
has_format() { log_says "$1" "format is raised to 4"; }
for i in 1 2; do must wait_until 60 has_format $i; done
expect "and exactly after it" pairs 1 2 ranges foreign
