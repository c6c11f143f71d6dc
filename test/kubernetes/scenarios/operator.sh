# The image without LOCKSTEP_* variables, with the wsrep settings in an option file as an operator supplies them.
fresh_namespace baseline
must quietly kubectl create configmap wsrep --from-literal=wsrep.cnf=$'[galera]\nwsrep_cluster_address=gcomm://\nwsrep_cluster_name=theirs\n'
cat >pod.yaml <<YAML
apiVersion: v1
kind: Pod
metadata: {name: managed}
spec:
  containers:
    - name: mariadb
      image: localhost/lockstep:10.11
      env: [{name: MARIADB_ROOT_PASSWORD, value: secret}]
      volumeMounts: [{name: wsrep, mountPath: /etc/mysql/conf.d}]
  volumes: [{name: wsrep, configMap: {name: wsrep}}]
YAML
must within 60 kubectl create -f pod.yaml
must quietly kubectl run unset --image localhost/lockstep:10.11 --restart Never
expect "the node becomes Synced" within 300 in_pod managed curl --silent --fail 127.0.0.1:9200/
expect_same "in the operator's cluster" theirs "$(in_pod managed mariadb -psecret -Ne 'SELECT @@wsrep_cluster_name')"
expect_same "with the server as the first process" mariadbd "$(in_pod managed cat /proc/1/comm)"
expect "a container without any settings names the variable" within 60 says "LOCKSTEP_CLUSTER_NAME is not set" kubectl logs unset
