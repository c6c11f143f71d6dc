# Argo CD's application controller and repository server sync the chart from Git: the first sync, a new image, and the deletion.
# They run beside the control plane. The package has no manifests, so the two CRDs here have no schema.
bin=$("$LS_ROOT/scripts/install-kubernetes" argo) || die "Argo CD cannot be installed"
fresh_namespace restricted
namespace=$(kubectl config view --output 'jsonpath={..namespace}')
for kind in Application AppProject; do
    cat <<YAML
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: ${kind,,}s.argoproj.io}
spec:
  group: argoproj.io
  scope: Namespaced
  names: {kind: $kind, plural: ${kind,,}s}
  versions: [{name: v1alpha1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]
YAML
done >crds.yaml
must quietly kubectl apply -f crds.yaml

must mkdir -p git argo
must cp -rL charts/lockstep git
# push IMAGE
push() {
    printf 'image: localhost/lockstep:%s\n' "$1" >git/lockstep/site.yaml
    git -C git add . && git -C git -c user.name=test -c user.email=test@localhost commit --quiet --message "$1"
}
must git init --quiet git
must push 10.11
cat >argo.yaml <<YAML
{apiVersion: v1, kind: ConfigMap, metadata: {name: argocd-cm, labels: {app.kubernetes.io/part-of: argocd}}}
---
{apiVersion: v1, kind: Secret, metadata: {name: argocd-secret}, stringData: {server.secretkey: test}}
---
apiVersion: argoproj.io/v1alpha1
kind: AppProject
metadata: {name: default}
spec: {sourceRepos: ["*"], destinations: [{server: "*", namespace: "*"}]}
---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: db, finalizers: [resources-finalizer.argocd.argoproj.io]}
spec:
  project: default
  source: {repoURL: "file://$PWD/git", path: lockstep, helm: {valueFiles: [site.yaml]}}
  destination: {server: "https://kubernetes.default.svc", namespace: $namespace}
  syncPolicy: {automated: {prune: true, selfHeal: true}}
YAML
must within 60 kubectl apply -f argo.yaml

argo() {
    daemon "$1" "PATH=$bin:/usr/bin:/bin" "ARGOCD_BINARY_NAME=argocd-$1" ARGOCD_FAKE_IN_CLUSTER=true ARGOCD_GPG_ENABLED=false \
        "TMPDIR=$PWD/argo" "ARGOCD_PLUGINSOCKFILEPATH=$PWD/argo" argocd --redis 127.0.0.1:6379 "${@:2}"
}
daemon redis "$bin/redis-server" --bind 127.0.0.1 --save ''
argo repo-server --address 127.0.0.1
argo application-controller --repo-server 127.0.0.1:8081 --namespace "$namespace"
state() { field '{.status.sync.revision} {.status.sync.status} {.status.health.status} {.status.operationState.phase}' application db; }
is() { says "^$(git -C git rev-parse HEAD) Synced $1 Succeeded" state; }
refresh() { quietly kubectl annotate --overwrite application db argocd.argoproj.io/refresh=hard; }

must within 900 is Healthy
log_in_with db-auth
expect "after the first sync, the cluster is healthy" is_healthy
writer_start
secrets=$(field '{..metadata.uid} {..data}' secret db-auth db-tls)

must push next
must refresh
expect "a new image shows as progressing" within 300 is Progressing
expect "and then as healthy" within 900 is Healthy
expect_same "when all pods have it" localhost/lockstep:next "$(images db-{0..2})"
expect "one pod was away at a time" kept_writing 2
expect_no_loss db-{0..2}
writer_stop

expect "the application can be deleted" quietly kubectl delete application db --timeout 10m
expect "with its StatefulSet" fails kubectl get statefulset db
expect_same "the Secrets have outlasted all that" "$secrets" "$(field '{..metadata.uid} {..data}' secret db-auth db-tls)"
expect "and so have the claims" quietly kubectl get pvc data-db-{0..2}
