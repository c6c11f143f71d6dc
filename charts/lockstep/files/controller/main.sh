# The chart's controller. It generates the Secrets, replaces outdated pods, and removes the members that the values lack. The database
# runs without it. Each pass starts from what Kubernetes and the nodes say, so it can be interrupted at any point.
# templates/controller.yaml sets NAME, REVISION, MEMBERS (the pods of the values), BACKUPS, and the variables of secrets.sh.
set -uo pipefail
# shellcheck source=charts/lockstep/files/controller/survey.sh
. "${0%/*}/survey.sh"
# shellcheck source=charts/lockstep/files/controller/secrets.sh
. "${0%/*}/secrets.sh"
# shellcheck source=charts/lockstep/files/controller/members.sh
. "${0%/*}/members.sh"

BUSY_SECONDS=2
IDLE_SECONDS=10
STATE=/tmp/state # for the readiness probe, whose output Kubernetes shows as an event
settled='' said='' obstacle=''

note() { echo "controller: $*"; }
# unfinished TEXT...: ends a pass with this reason.
unfinished() { obstacle=$* && return 1; }

# A node that fails after the rollout heals by itself, and leaves the controller ready.
pass() {
    survey && keep_secrets || return 1
    [[ -z $settled || ${outdated[*]} = *true* ]] || return 0
    settled=''
    examine && replace_pods && remove_former_members && await_backups && settled=yes
}

trap 'exit 0' TERM
while :; do
    if pass; then
        now="done: all ${#wanted[@]} pods are up to date" pause=$IDLE_SECONDS
    else
        now=$obstacle pause=$BUSY_SECONDS
    fi
    echo "$now" >$STATE.new && mv $STATE.new $STATE
    [ "$now" = "$said" ] || note "$now"
    said=$now
    sleep $pause &
    wait $!
done
