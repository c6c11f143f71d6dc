# shellcheck shell=bash
# The package refuses a machine on which a node or an arbitrator of any release runs below format 10, and both of its ways out work.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/upgrade/package.sh
. "$(dirname "$0")/upgrade/package.sh"
profile_without log_key "the oldest release has no such option"
script=$LS_ROOT/debian/lockstep.preinst
without_read_wait
test_begin
expect_same "the script has the lowest format of the source" \
    "$(awk '$2 == "LS_RECORD_FORMAT_LOWEST" { print $3 }' "$LS_ROOT/gcomm/core/config.h")" "$(grep -oP '^LOWEST=\K\d+' "$script")"

refuses() { exits_with 1 check_beside "${@:2}" && ctl_said "runs at cluster format $1," && ctl_said "stop all nodes" && ctl_said "0.8.0.*upgrade-format"; }
# start_release COMMIT ARG...
start_release() {
    "$LS_ROOT/scripts/build-release" "$1" && install -m 644 "$LS_ROOT/build/releases/$1/liblockstep.so" "$LS_WORK/$1.so" &&
        node_start 1 "--wsrep-provider=$LS_WORK/$1.so" "${@:2}"
}
must with_plugin
NODES=1
expect "a machine without a node passes" check_beside $$

for release in 2:4fc6e78 3:0a71a58 4:983d4120 5:9404e66b 6:8ca7683f 7:7bb769e1 8:271ca7f7 9:e467087f; do
    must node_wipe 1
    must start_release "${release#*:}" --wsrep-new-cluster
    expect "a node of format ${release%:*} is refused" refuses "${release%:*}" $$ "$(node_pid 1)"
    expect "by its directory" ctl_said "The node in $(node_dir 1)/data "
    if [ "${release%:*}" -ge 7 ]; then # the releases with a Helm chart, whose controller asks in this way
        expect_same "status shows the format" "${release%:*}" \
            "$("$(ctl_program)" status --no-defaults --user app --host "$(node_host 1)" --port "$(sql 1 "SELECT @@port")" --json | python3 -c "import json, sys; print(json.load(sys.stdin)['format'])")"
        expect "a command that would change the node refuses" ctl_exits 3 1 upgrade-format --yes
        expect "and says why" ctl_said "its cluster format is ${release%:*}.*own lockstepctl"
    fi
    must node_stop 1
done
must cp -a "$(node_dir 1)/data" "$LS_WORK/format9"

say "  through 0.8.0"
must start_release a5b87ebf
expect "0.8.0 at format 9 is refused too" refuses 9 "$(node_pid 1)"
must install -m 755 "$LS_ROOT/build/releases/a5b87ebf/lockstep-arbitrator" "$LS_WORK/arbitrator"
must arbitrator_launch 2
must cluster_wait_size 2 1
expect "and so is its arbitrator" eventually refuses 9 "$(node_pid 2)"
must exits_with 0 "$LS_ROOT/build/releases/a5b87ebf/lockstepctl" --no-defaults --user=app --socket="$(node_dir 1)/sock" upgrade-format --yes
expect "after the raise both pass" eventually check_beside "$(node_pid 1)" "$(node_pid 2)"
must node_stop 2
must node_stop 1

say "  by a stop"
must rm -r "$(node_dir 1)/data"
must mv "$LS_WORK/format9" "$(node_dir 1)/data"
expect "the files of a stopped node are no obstacle" check_beside $$
must node_start 1
expect "this release runs on them, and passes" check_beside "$(node_pid 1)"
