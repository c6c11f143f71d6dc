# Reads the state of the members from Kubernetes and from their health endpoints.
# shellcheck disable=SC2034 # for the other files
ACCOUNT=/var/run/secrets/kubernetes.io/serviceaccount
namespace=$(<$ACCOUNT/namespace)
CORE=api/v1/namespaces/$namespace
KUBECTL="kubectl --namespace $namespace"
ARBITRATOR=$NAME-arbitrator-0
read -ra wanted <<<"$MEMBERS"
declare -A uid address outdated restarts ready phase condition is_removed
writer='' has_arbitrator=''

is_wanted() { [[ " $MEMBERS " = *" $1 "* ]]; }
url_host() { if [[ $1 = *:* ]]; then echo "[$1]"; else echo "$1"; fi; }
health() { curl --silent --noproxy '*' --max-time 3 "http://$(url_host "${address[$1]}"):9200/health"; }

# api PATH [CURL-OPTION...]
api() {
    curl --silent --show-error --fail --noproxy '*' --max-time 30 --cacert $ACCOUNT/ca.crt \
        --header @<(echo "Authorization: Bearer $(<$ACCOUNT/token)") --header "Content-Type: application/${BODY:-json}" "${@:2}" \
        "https://$(url_host "$KUBERNETES_SERVICE_HOST"):$KUBERNETES_SERVICE_PORT/$1"
}
# merge PATH JSON
merge() { BODY=merge-patch+json api "$1" --request PATCH --data "$2" >/dev/null; }

# Manifests are applied one by one, so the StatefulSets can be older or newer than this controller. It acts only on its own revision.
# A sidecar does not count for readiness, so that a broken one can be replaced.
# The phase of a pod is `ending`, `started`, `empty` if its server has never started and its volume has no files, or else `pending`.
survey() {
    local sets pods rows pod id ip old count is_ready state selector=labelSelector=lockstep/member-of%3D$NAME
    sets=$(api "apis/apps/v1/namespaces/$namespace/statefulsets?$selector") && pods=$(api "$CORE/pods?$selector") ||
        unfinished "waiting for the API of Kubernetes" || return
    rows=$(jq --slurp --raw-output '
        (.[0].items | map({(.metadata.name): .}) | add) as $sets
        | [$sets[env.NAME], (select(env.MEMBERS | endswith(" \(env.NAME)-arbitrator-0")) | $sets[env.NAME + "-arbitrator"])] as $own
        | if all($own[]; .metadata.annotations["lockstep/revision"] == env.REVISION and .status.observedGeneration == .metadata.generation)
          then . else "" | halt_error end
        | ($sets | has(env.NAME + "-arbitrator")), (.[1].items[]
        | ([.status.containerStatuses[]? | select(.name == "mariadb" or .name == "arbitrator")][0]) as $main
        | [.metadata.name, .metadata.uid, .status.podIP, (.metadata.labels["controller-revision-hash"] | IN($own[].status.updateRevision) | not),
           $main.restartCount // 0,
           $main.ready and (any(.status.conditions[]?; .type == "Ready" and .status == "True") or any(.status.containerStatuses[]; .ready | not)),
           if .metadata.deletionTimestamp then "ending"
           elif $main.containerID or $main.restartCount > 0 or ($main.lastState | length) > 0 then "started"
           elif any(.status.initContainerStatuses[]?; .name == "directories" and .state.terminated.message == "empty") then "empty"
           else "pending" end] | map(tostring) | join(" "))' <<<"$sets$pods") ||
        unfinished "waiting for the StatefulSets of revision $REVISION. Apply all manifests of the chart." \
            "If Kubernetes refuses them, set the former storage values again, and expand the claims themselves" || return
    outdated=() phase=()
    {
        read -r has_arbitrator
        while read -r pod id ip old count is_ready state; do
            uid[$pod]=$id address[$pod]=$ip outdated[$pod]=$old restarts[$pod]=$count ready[$pod]=$is_ready phase[$pod]=$state
        done
    } <<<"$rows"
}

# Fills is_removed with `true` or `false` for each pod name that has a claim, whether the pod exists or not.
survey_claims() {
    local rows pod removed
    rows=$(api "$CORE/persistentvolumeclaims" | jq --raw-output '.items[].metadata
        | select(.name | test("^data-\(env.NAME)-([0-9]|arbitrator-0)$")) | "\(.name[5:]) \(.labels["lockstep/removed"] != null)"') ||
        unfinished "waiting for the API of Kubernetes" || return
    is_removed=()
    while read -r pod removed; do [ -z "$pod" ] || is_removed[$pod]=$removed; done <<<"$rows"
}

# ask POD: prints `synced` or `writer` for a full member, and `busy` for a pod that the quorum may need. Any other is `out` if its
# server runs, and else `down`. Readiness does not tell, because a donor, a joiner and a drained node vote too.
ask() {
    local answer
    if [ "${phase[$1]}" = ending ]; then
        echo ending
    elif [ "$1" = "$ARBITRATOR" ]; then
        [ "${ready[$1]}" = true ] && echo synced || echo down
    elif [ "${address[$1]}" != null ] && answer=$(health "$1"); then
        jq --exit-status --raw-output --argjson ready "${ready[$1]}" '
            if .cluster_status != "Primary" then (if $ready then "busy" else "out" end)
            elif .state != "Synced" or (.up and ($ready | not)) or any(.member_rows[]?; .self and .role == "learner") then "busy"
            elif .writer then "writer" else "synced" end' <<<"$answer"
    else
        [ "${ready[$1]}" = true ] && echo busy || echo down
    fi
}

examine() {
    local pod
    condition=() writer=''
    for pod in "${wanted[@]}"; do
        condition[$pod]=absent
        [ -z "${phase[$pod]:-}" ] || condition[$pod]=$(ask "$pod") || unfinished "waiting for a valid answer from $pod" || return
        [ "${condition[$pod]}" != writer ] || condition[$pod]=synced writer=$pod
    done
    survey_claims
}
