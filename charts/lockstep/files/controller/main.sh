# The chart's controller. It generates the Secrets, replaces outdated pods, and removes the members that the values lack. The database
# runs without it. Each pass observes, lets plan.jq choose one step, and takes that step, so it can be interrupted at any point.
# templates/controller.yaml sets NAME, REVISION, MEMBERS (the pods of the values), BACKUPS, and the variables of secrets.sh.
set -uo pipefail
HERE=${0%/*}
# shellcheck source=charts/lockstep/files/controller/observe.sh
. "$HERE/observe.sh"
# shellcheck source=charts/lockstep/files/controller/secrets.sh
. "$HERE/secrets.sh"
# shellcheck source=charts/lockstep/files/controller/steps.sh
. "$HERE/steps.sh"

BUSY_SECONDS=2
IDLE_SECONDS=10
STATE=/tmp/state # for the readiness probe, whose output Kubernetes shows as an event
memory='{}' said=''

note() { echo "controller: $*"; }

# report TEXT...: makes this the controller's state, and logs it if it is new. The pod is ready while it begins with `done:`.
report() {
    echo "$*" >$STATE.new && mv $STATE.new $STATE
    [ "$*" = "$said" ] || note "$*"
    said=$*
}

# field NAME: prints that field of the step.
field() { jq --raw-output --compact-output ".$1" <<<"$step"; }

trap 'exit 0' TERM
while :; do
    if step=$(observe "$memory" | jq -L "$HERE" 'include "plan"; plan') && [ -n "$step" ]; then
        memory=$(field memory)
        "step_$(field 'do')"
    else
        report "cannot plan the next step. The controller's log has the cause"
    fi
    if [[ $said = done:* ]]; then sleep $IDLE_SECONDS & else sleep $BUSY_SECONDS & fi
    wait $!
done
