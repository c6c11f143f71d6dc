# Takes the step that plan.jq has chosen: step_X is for `"do": "X"`. Each reports how it has ended, and none decides anything.

step_wait() { report "$(field why)"; }
step_rest() { report "$(field why)"; }

# An eviction heeds the disruption budget, and with that a drain at the same time. The UID spares the pod's successor.
step_evict() {
    local pod uid body answer evicted=''
    while read -r pod uid; do
        printf -v body '{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"%s"},"deleteOptions":{"preconditions":{"uid":"%s"}}}' "$pod" "$uid"
        if answer=$(api "$CORE/pods/$pod/eviction" --data "$body" 2>&1); then
            report "replacing $pod"
            note "$pod was $(field why)"
            evicted=yes
        elif [[ $answer != *"error: 4"@(04|09|29) ]]; then
            note "cannot evict $pod: $answer"
        fi
    done < <(field 'pods | to_entries[] | "\(.key) \(.value)"')
    [ -n "$evicted" ] || report "$(field if_refused)"
}

# change_claim PARTICIPLE FUNCTION ARGUMENT...: calls that function of observe.sh on the step's claim.
change_claim() {
    local claim
    claim=$(field claim)
    if "$2" "$CORE/persistentvolumeclaims/$claim" "${@:3}" >/dev/null; then report "$1 the claim $claim"; else report "cannot change the claim $claim"; fi
}
step_label_claim() { change_claim labelled merge '{"metadata":{"labels":{"lockstep/removed":"true"}}}'; }
step_unlabel_claim() { change_claim unlabelled merge '{"metadata":{"labels":{"lockstep/removed":null}}}'; }
step_delete_claim() { change_claim deleted api --request DELETE; }

step_remove_member() {
    local answer
    if answer=$(as_root remove --host "$(field host)" --keep-login --yes "$(field uuid)" 2>&1); then
        report "removed $(field pod) from the cluster"
    else
        report "$(field pod) is not removed. If the login was refused, put root's present password into the Secret. ${answer: -500}"
    fi
}

step_generate_certificates() { generate_secret "$(field secret)" kubernetes.io/tls make_certificates; }
step_generate_passwords() { generate_secret "$(field secret)" Opaque make_passwords; }
step_generate_token() { generate_secret "$(field secret)" Opaque make_token; }
step_protect_secret() { protect_secret "$(field secret)"; }
