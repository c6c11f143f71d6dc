# The chart as the dependency of a `helm create` chart whose release has that chart's name. The guide has the files.
fresh_namespace baseline
must rm -rf shop
must quietly helm create shop
must cp -rL charts/lockstep shop/charts
yaml_of "$GUIDE" dependencies: >>shop/Chart.yaml
yaml_of "$GUIDE" lockstep: >>shop/values.yaml
cat >shop/templates/client.yaml <<YAML
apiVersion: v1
kind: Pod
metadata: {name: client}
spec:
  terminationGracePeriodSeconds: 0
  containers:
    - name: client
      image: localhost/lockstep:10.11
      command: [sleep, infinity]
$(yaml_of "$GUIDE" env: | sed 's/^/      /')
YAML
cat >more.yaml <<'YAML'
replicaCount: 0
global: {imageRegistry: localhost}
lockstep:
  image: lockstep:next
  nodes: 1
  settings: {log_bin: true}
  podLabels: {tier: data}
  topologySpreadConstraints: [{maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway}]
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node3]}]}]
  sidecars: [{name: beside, image: "localhost/pause:1"}]
YAML
must quietly helm install shop ./shop -f more.yaml --wait --timeout 15m
# shellcheck disable=SC2016 # for the pod's shell
expect "the application finds its host and password" within 60 in_pod client sh -c \
    'mariadb -h "$DB_HOST" -u shop "-p$DB_PASSWORD" shop -e "CREATE OR REPLACE TABLE item (id INT PRIMARY KEY)"'
expect_same "the pod has its label, machine and sidecar" "node3 mariadb beside" \
    "$(field '{..spec.nodeName} {..spec.containers[*].name}' pods --selector tier=data)"
log_in_with shop-lockstep-auth
expect_same "log_bin: true turns the binary log on" 1 "$(through shop-lockstep 'SELECT @@log_bin')"
expect "another name is refused" fails helm upgrade shop ./shop -f more.yaml --set lockstep.fullnameOverride=other
expect "with the former one" output_has fullnameOverride=shop-lockstep
expect "which is taken" quietly helm upgrade shop ./shop -f more.yaml --set lockstep.fullnameOverride=shop-lockstep --wait --timeout 5m
expect_same "and replaces no pod" 1 "$(field '{.metadata.generation}' statefulset shop-lockstep)"
must quietly helm upgrade shop ./shop -f more.yaml --set-json 'lockstep.sidecars=[{"name": "beside", "image": "localhost/lockstep:10.11", "command": ["false"]}]'
must within 300 says '^[1-9]' field '{.status.containerStatuses[?(@.name=="beside")].restartCount}' pod shop-lockstep-0
expect "a broken sidecar can be corrected" quietly helm upgrade shop ./shop -f more.yaml --wait --timeout 10m
must rm shop/templates/client.yaml
must quietly helm upgrade shop ./shop -f more.yaml --set lockstep.enabled=false
expect_same "enabled=false leaves the claim and the Secrets" "data-shop-lockstep-0 shop-lockstep-auth shop-lockstep-tls" \
    "$(field '{.items[*].metadata.name}' statefulsets,pvc,secrets | grep -oE '[a-z-]*shop-lockstep[a-z0-9-]*' | xargs)"
