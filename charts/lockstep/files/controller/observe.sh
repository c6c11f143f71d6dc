# Asks Kubernetes and the nodes' health endpoints for the document that plan.jq reads. It changes nothing.
ACCOUNT=/var/run/secrets/kubernetes.io/serviceaccount
NAMESPACE=$(<$ACCOUNT/namespace)
CORE=api/v1/namespaces/$NAMESPACE
ROOT_PASSWORD=/run/auth/root-password
VERSION=$(lockstepctl --version) # the members get this image too

url_host() { if [[ $1 = *:* ]]; then echo "[$1]"; else echo "$1"; fi; }

# api PATH [CURL-OPTION...]
api() {
    curl --silent --show-error --fail --noproxy '*' --max-time 30 --cacert $ACCOUNT/ca.crt \
        --header @<(echo "Authorization: Bearer $(<$ACCOUNT/token)") --header "Content-Type: application/${BODY:-json}" "${@:2}" \
        "https://$(url_host "$KUBERNETES_SERVICE_HOST"):$KUBERNETES_SERVICE_PORT/$1"
}
# merge PATH JSON
merge() { BODY=merge-patch+json api "$1" --request PATCH --data "$2" >/dev/null; }

# as_root COMMAND ARGUMENT...: runs lockstepctl with root's password.
as_root() {
    local password=''
    IFS= read -r -d '' password <"$ROOT_PASSWORD"
    MYSQL_PWD=$password lockstepctl "$1" --no-defaults --user root "${@:2}"
}

# list PATH: prints the API's answer, or null.
list() {
    local answer
    answer=$(api "$1") || answer=null
    echo "$answer"
}

# secret_state NAME: prints nothing if the state is unknown. The Secret's data stays out of the document.
secret_state() {
    local answer
    [ -n "$1" ] || return 0
    if answer=$(api "$CORE/secrets/$1" 2>&1); then
        if [[ $answer = *Prune=false* ]]; then echo protected; else echo unprotected; fi
    elif [[ $answer = *"error: 404" ]]; then
        echo missing
    fi
}

# observe MEMORY: prints the document.
observe() {
    local document answer pod address selector=labelSelector=lockstep/member-of%3D$NAME
    document=$({
        list "apis/apps/v1/namespaces/$NAMESPACE/statefulsets?$selector"
        list "$CORE/pods?$selector"
        list "$CORE/persistentvolumeclaims"
    } | jq -L "$HERE" --slurp --argjson memory "$1" --arg namespace "$NAMESPACE" --arg password "$(ls $ROOT_PASSWORD 2>/dev/null)" \
        --arg version "$VERSION" \
        --arg health "$(secret_state "$HEALTH_SECRET")" \
        --arg tls "$(secret_state "$TLS_SECRET")" --arg auth "$(secret_state "$AUTH_SECRET")" 'include "observe"; document(env; $ARGS.named)') || return
    while read -r pod address; do
        answer=$(curl --silent --noproxy '*' --max-time 3 "http://$(url_host "$address"):9200/health") || continue
        document=$(jq -L "$HERE" --arg pod "$pod" --rawfile answer <(echo "$answer") \
            'include "observe"; .pods[$pod].health = ($answer | health)' <<<"$document") || return
    done < <(jq -L "$HERE" --raw-output 'include "observe"; endpoints' <<<"$document")
    echo "$document"
}
