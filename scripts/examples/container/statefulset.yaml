# Three Lockstep nodes in Kubernetes, without an operator. docs/operating/containers.md has the steps.
# Set the image and the size of the volumes.

# Gives each pod its DNS name.
apiVersion: v1
kind: Service
metadata:
  name: db-nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true # after a full outage no pod is ready, and they must find each other
  selector: {app: db}
  ports:
    - {name: replication, port: 4567}
    - {name: sst, port: 4444}
    - {name: health, port: 9200}
---
# For clients: the pods that are ready.
apiVersion: v1
kind: Service
metadata:
  name: db
spec:
  selector: {app: db}
  ports:
    - {name: sql, port: 3306}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: db
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow # so that pods which all crash can be replaced
  selector:
    matchLabels: {app: db}
---
# Replication and SST have no login here, so only the nodes may reach those ports.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: db
spec:
  podSelector:
    matchLabels: {app: db}
  ingress:
    - ports: [{port: 3306}, {port: 9200}]
    - ports: [{port: 4444}, {port: 4567}]
      from:
        - podSelector:
            matchLabels: {app: db}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: db
spec:
  serviceName: db-nodes
  replicas: 3
  podManagementPolicy: Parallel # a single pod has no quorum, and would never become ready
  # With Parallel, a RollingUpdate deletes a healthy pod while another is not ready. The script rolling-update does not.
  updateStrategy: {type: OnDelete, rollingUpdate: null}
  selector:
    matchLabels: {app: db}
  template:
    metadata:
      labels: {app: db}
    spec:
      terminationGracePeriodSeconds: 120
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: db}
      containers:
        - name: mariadb
          image: lockstep:10.11
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - name: LOCKSTEP_CLUSTER_NAME # pod addresses are reused, so no two clusters may share a name
              value: db.$(NAMESPACE)
            - name: LOCKSTEP_NODES
              value: db-0.db-nodes,db-1.db-nodes,db-2.db-nodes
            - name: LOCKSTEP_BOOTSTRAP_EXPECT # if all of those are empty, they bootstrap a cluster
              value: "3"
            - name: LOCKSTEP_NODE_ADDRESS
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
            - name: MARIADB_ROOT_PASSWORD
              valueFrom:
                secretKeyRef: {name: db, key: root-password}
          ports:
            - {name: sql, containerPort: 3306}
            - {name: sst, containerPort: 4444}
            - {name: replication, containerPort: 4567}
            - {name: health, containerPort: 9200}
          # No liveness probe: it would kill a node that waits for quorum or receives an SST.
          readinessProbe:
            httpGet: {path: /, port: health}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          volumeMounts:
            # A subdirectory, because the server would take the volume's lost+found for a database.
            - {name: data, mountPath: /var/lib/mysql, subPath: mysql}
            - {name: data, mountPath: /var/lib/lockstep, subPath: lockstep}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
