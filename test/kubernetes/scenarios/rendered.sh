# `helm template | kubectl apply --prune`: installation, upgrade, lost Secrets, fewer nodes, and the deletion of the manifests.
fresh_namespace restricted
# apply LINE...: with these values, and later lines win.
apply() {
    printf '%s\n' 'image: localhost/lockstep:10.11' 'auth: {database: shop, user: shop}' "$@" >values.yaml
    quietly guide 'kubectl apply'
}
secrets() { field '{..metadata.uid} {..data}' secret db-auth db-tls; }

must apply
expect "the installation ends" quietly guide 'rollout status'
log_in_with db-auth
must is_healthy
writer_start
generated=$(secrets) pods=$(uids db-{0..2})
must apply
expect "a second apply ends" quietly guide 'rollout status'
expect_same "and replaces no pod" "$pods" "$(uids db-{0..2})"

next=('image: localhost/lockstep:next' 'providerOptions: {gcs: {fc_limit: 128}, socket.compression: false}'
    'settings: {lockstep_health_available_when_donor: true}')
must apply "${next[@]}"
must within 300 says replacing controller_log
expect "an unfinished upgrade shows in the status" fails kubectl rollout status deployment/db-controller --timeout 2s
must quietly kubectl delete pod --selector app.kubernetes.io/component=controller --now
expect "it ends, although the controller was interrupted" quietly guide 'rollout status'
expect_same "and all pods have the image by then" localhost/lockstep:next "$(images db-{0..2})"
expect "and the options" says 'gcs.fc_limit = 128;' through db-0 'SELECT @@wsrep_provider_options'
expect_same "and the setting" 1 "$(through db-0 'SELECT @@lockstep_health_available_when_donor')"
expect "one pod was away at a time" kept_writing 2
expect_same "the Secrets are the same" "$generated" "$(secrets)"

generated=$(field '{..data}' secret db-auth db-tls)
must quietly kubectl delete secret db-auth db-tls
expect "a lost certificate is reported" within 120 says "db-tls is missing" controller_log
must quietly guide 'tar -C /run/tls'
must quietly guide 'secret generic db-tls'
expect "so are lost passwords" within 120 says "db-auth is missing" controller_log
must quietly guide 'secret generic db-auth'
expect_same "the guide brings both back" "$generated" "$(field '{..data}' secret db-auth db-tls)"
generated=$(secrets)

must in_pod db-0 lockstep-service stop mariadb
must writes_go_on
must apply "${next[@]}" 'nodes: 1'
must quietly kubectl wait --for delete --timeout 5m pod/db-{1,2}
must in_pod db-0 lockstep-service start mariadb
must apply "${next[@]}"
expect "if the only node that was to stay is down, the former number heals the cluster" quietly guide 'rollout status'
must writes_go_on

mark
must apply "${next[@]}" 'nodes: 1'
expect "the change to one node ends" quietly guide 'rollout status'
expect_same "with that member" db-0 "$(members)"
expect "and none is missing" is_healthy 1
expect "without an outage" kept_writing 1
must apply "${next[@]}" 'nodes: 3'
expect "removed nodes cannot return with their claims" within 300 says "former claim.*db-1.*db-2" controller_log
expect "the controller's advice works" quietly client sh -c "$(controller_log | grep 'former claim' | tail -n 1 | cut -d "'" -f 2)"
expect "and the change to three nodes ends" quietly guide 'rollout status'
expect_no_loss db-{0..2}

writer_stop
helm template db charts/lockstep -f values.yaml >all.yaml
must quietly kubectl delete --cascade=foreground -f all.yaml
expect_same "the Secrets outlast the manifests" "$generated" "$(secrets)"
kubectl get secret db-auth --output yaml >auth.yaml
must quietly kubectl delete secret db-auth
must apply "${next[@]}"
must within 300 says '^(Completed ?){3}$' field '{..initContainerStatuses..reason}' pod db-{0..2}
sleep 10
expect "volumes with data get no new passwords" fails kubectl get secret db-auth
expect "and the controller says so" says "db-auth is missing.*db-0 db-1 db-2" controller_log
must quietly kubectl create -f auth.yaml
expect "with the former ones, the cluster returns" is_healthy
writer_start
expect_no_loss db-{0..2}
