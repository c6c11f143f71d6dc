# Generates the Secrets AUTH_SECRET, TLS_SECRET and HEALTH_SECRET, each unless its variable is empty. TLS_HOSTS has the certificate's names.
# The Secrets are in no manifest and have no owner, so no sync, prune or uninstall touches them. None is ever overwritten.

# For a Secret that 0.5.0's chart has rendered, which a tool could take for a leftover of its own.
KEEP='{"helm.sh/resource-policy": "keep", "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
    "argocd.argoproj.io/compare-options": "IgnoreExtraneous", "kustomize.toolkit.fluxcd.io/prune": "disabled"}'

# create_secret NAME TYPE FOLDER: RBAC can limit an apply to a name, but not a POST. Under a new field manager and without force, the
# apply fails if the Secret has appeared meanwhile.
create_secret() {
    local file
    for file in "$3"/*; do jq --raw-input --slurp --arg key "${file##*/}" '{($key): @base64}' "$file"; done |
        jq --slurp --arg name "$1" --arg type "$2" --argjson keep "$KEEP" '{apiVersion: "v1", kind: "Secret", type: $type, data: add,
            metadata: {name: $name, labels: {"lockstep/secret-of": env.NAME}, annotations: $keep}}' |
        BODY=apply-patch+yaml api "$CORE/secrets/$1?fieldManager=lockstep-$(openssl rand -hex 8)" --request PATCH --data-binary @- >/dev/null
}

# make_passwords FOLDER
make_passwords() {
    local key password
    for key in root-password password; do
        password=$(openssl rand -base64 96 | tr -dc A-Za-z0-9) && printf %s "${password:0:32}" >"$1/$key" || return 1
    done
}

# make_token FOLDER
make_token() {
    local token
    token=$(openssl rand -hex 16) && printf %s "$token" >"$1/token"
}

# make_certificates FOLDER: the CA's key is not kept.
make_certificates() {
    local request=(openssl req -config /dev/null -x509 -newkey rsa:2048 -nodes -days 3650)
    "${request[@]}" -subj "/CN=$NAME CA" -keyout "$1/.ca.key" -out "$1/ca.crt" \
        -addext basicConstraints=critical,CA:TRUE -addext keyUsage=critical,keyCertSign,digitalSignature &&
        "${request[@]}" -subj "/CN=$NAME" -keyout "$1/tls.key" -out "$1/tls.crt" -CA "$1/ca.crt" -CAkey "$1/.ca.key" \
            -addext basicConstraints=critical,CA:FALSE -addext keyUsage=critical,digitalSignature,keyEncipherment \
            -addext extendedKeyUsage=serverAuth,clientAuth -addext "subjectAltName=DNS:${TLS_HOSTS// /,DNS:}"
}

# generate_secret NAME TYPE MAKER
generate_secret() {
    local answer folder
    folder=$(mktemp -d) || { report "cannot write to /tmp" && return; }
    if answer=$({ "$3" "$folder" && create_secret "$1" "$2" "$folder"; } 2>&1); then
        report "generated the Secret $1"
    else
        report "cannot generate the Secret $1: ${answer: -300}"
    fi
    rm -rf "$folder"
}

# protect_secret NAME
protect_secret() {
    if merge "$CORE/secrets/$1" "$(jq '{metadata: {annotations: (. + {"kubectl.kubernetes.io/last-applied-configuration": null})}}' <<<"$KEEP")"; then
        report "annotated the Secret $1"
    else
        report "cannot annotate the Secret $1"
    fi
}
