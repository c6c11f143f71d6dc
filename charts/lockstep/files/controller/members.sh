# Replaces the outdated pods, without the loss of quorum that Kubernetes' own rolling update risks, and removes former members.
# shellcheck disable=SC2154 # survey.sh sets the arrays
CLAIMS=$CORE/persistentvolumeclaims
CRASHES_MAX=2
declare -A first_restarts

# An eviction heeds the disruption budget, and with that a drain at the same time. The UID spares the pod's successor.
evict() {
    local answer body='{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"POD"},"deleteOptions":{"preconditions":{"uid":"UID"}}}'
    body=${body/POD/$1}
    answer=$(api "$CORE/pods/$1/eviction" --data "${body/UID/${uid[$1]}}" 2>&1) && note "replacing $1" && return
    [[ $answer = *"error: 4"@(04|09|29) ]] || note "cannot evict $1: $answer"
    return 1
}

keeps_crashing() {
    [ -n "${phase[$1]:-}" ] || return 1
    local id=${uid[$1]}
    [ "${condition[$1]}" != synced ] || unset "first_restarts[$id]"
    : "${first_restarts[$id]:=${restarts[$1]}}"
    [ $((restarts[$1] - first_restarts[$id])) -ge $CRASHES_MAX ]
}

# Fails if a node has the new template, and none runs with it. An old pod that is out for a moment may then be needed again.
may_spread() {
    local pod tried=''
    for pod in "${wanted[@]}"; do
        [[ $pod != "$ARBITRATOR" && (${outdated[$pod]:-} != true || ${condition[$pod]} = ending) ]] || continue
        tried=yes
        [[ ${condition[$pod]} != @(synced|busy|out) ]] || keeps_crashing "$pod" || return 0
    done
    [ -z "$tried" ]
}

# explain POD...: why these are not Synced.
explain() {
    local pod barred=() crashing=()
    for pod; do
        [ "${is_removed[$pod]:-}" != true ] || barred+=("pvc/data-$pod" "pod/$pod")
        [ "${outdated[$pod]:-}" != false ] || ! keeps_crashing "$pod" || crashing+=("$pod")
    done
    if [ ${#barred[@]} != 0 ]; then
        unfinished "a node that was removed cannot return with its former claim. Save what only that has, such as rows of MyISAM tables." \
            "Then run '$KUBECTL delete --ignore-not-found ${barred[*]}'"
    elif [ ${#crashing[@]} != 0 ]; then
        unfinished "${crashing[0]} keeps crashing, so no further pod is replaced. Read '$KUBECTL logs ${crashing[0]}', and correct the values"
    else
        unfinished "waiting for $* to be Synced"
    fi
}

# Kubernetes stops the pods that the values lack, and each leaves the cluster as it stops.
await_departures() {
    local pod
    [ "$has_arbitrator" = false ] || is_wanted "$ARBITRATOR" ||
        unfinished "the values have no arbitrator any more. Run '$KUBECTL delete statefulset $NAME-arbitrator'" || return
    for pod in "${!phase[@]}"; do is_wanted "$pod" || unfinished "waiting for $pod to stop, because the values lack it" || return; done
}

# A pod outside the primary component goes at once. Any other goes only while all the rest are Synced, and the writer last.
replace_pods() {
    local pod late=() queue=() spreads=''
    ! may_spread || spreads=yes
    for pod in "${wanted[@]}"; do
        [ "${condition[$pod]}" = synced ] || late+=("$pod")
        case ${outdated[$pod]:-}:${condition[$pod]} in
        true:out | true:down) [ -z "$spreads" ] || evict "$pod" ;;
        true:synced | true:busy) if [ "$pod" = "$writer" ]; then queue+=("$pod"); else queue=("$pod" "${queue[@]}"); fi ;;
        esac
    done
    [ ${#late[@]} -gt 1 ] || await_departures || return
    for pod in "${queue[@]}"; do
        if [[ ${late[*]:-$pod} = "$pod" ]] && evict "$pod"; then
            late=("$pod")
            break
        fi
    done
    [ ${#late[@]} = 0 ] || explain "${late[@]}" || return
    [ ${#queue[@]} = 0 ] || unfinished "waiting for the disruption budget. Each member must be ready, with its sidecars"
}

# mark_claim POD VALUE
mark_claim() { merge "$CLAIMS/data-$1" '{"metadata":{"labels":{"lockstep/removed":'"$2"'}}}'; }

# remove_member POD UUID: the cluster refuses a removed node for good, so a later pod of that name needs a new volume. A node's claim
# is only labelled, because it may have the only copy of rows that are not replicated. The claim comes first, so that a pass after
# an interruption still finds the member.
remove_member() {
    local answer password=/run/auth/root-password
    if [ -n "${is_removed[$1]:-}" ]; then
        if [ "$1" = "$ARBITRATOR" ]; then api "$CLAIMS/data-$1" --request DELETE >/dev/null; else mark_claim "$1" '"true"'; fi ||
            unfinished "cannot change the claim data-$1" || return
    fi
    [ -e $password ] || unfinished "waiting for root-password of the Secret, to remove $1" || return
    IFS= read -r -d '' password <$password
    answer=$(MYSQL_PWD=$password lockstepctl remove --no-defaults --host "${address[${wanted[0]}]}" --user root --keep-login --yes "$2" 2>&1) ||
        unfinished "$1 is not removed. If the login was refused, put root's present password into the Secret. ${answer: -500}" || return
    note "removed $1 from the cluster"
}

# It runs only while all members of the values are Synced. Until then, a higher number of nodes brings the former ones back.
remove_former_members() {
    local rows pod id
    for pod in "${wanted[@]}"; do
        [ "${is_removed[$pod]:-}" != true ] || mark_claim "$pod" null || unfinished "cannot change the claim data-$pod" || return
    done
    rows=$(health "${wanted[0]}" | jq --raw-output '(.member_rows[] | "\(.name) member"), (.missing[]? | "\(.name) \(.uuid)")') ||
        unfinished "waiting for a valid answer from ${wanted[0]}" || return
    while read -r -u 3 pod id; do
        if [[ $pod != "$NAME"-@([0-9]|arbitrator-0) ]] || is_wanted "$pod"; then continue; fi
        [ "$id" != member ] || unfinished "waiting for $pod to leave the cluster" || return
        remove_member "$pod" "$id" || return
    done 3<<<"$rows"
}

await_backups() {
    [ "$BACKUPS" = false ] || [ "$(health "${wanted[0]}" | jq '.jobs | has("backup")')" = true ] ||
        unfinished "waiting for the backups to be set up. If that lasts, '$KUBECTL logs ${wanted[0]}' says why"
}
