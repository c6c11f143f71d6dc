# docs/operating/kubernetes.md is the guide, and docs/reference/chart.md explains each value.

# For the `condition` of a parent chart.
enabled: true
# The objects are named RELEASE, or as a dependency RELEASE-lockstep. The volumes belong to that name, so it cannot change later.
nameOverride: ""
fullnameOverride: ""

# The image of scripts/examples/container/Dockerfile, in your registry.
image: lockstep:10.11
imagePullPolicy: IfNotPresent
imagePullSecrets: []

# Database nodes, up to 9. Two need the arbitrator.
nodes: 3

auth:
  # An application's database, and an account with all privileges on it.
  database: ""
  user: ""
  # A Secret with root-password, and for `user` also password. Without one, both are generated.
  existingSecret: ""

tls:
  # A Secret with tls.crt, tls.key and the ca.crt of a CA for this cluster alone. Without one, they are generated.
  existingSecret: ""

# The server's [mysqld] group, and wsrep_provider_options.
settings:
  wsrep_slave_threads: 4
  innodb_buffer_pool_size: 512M
providerOptions: {}
# The provider option cluster.transparent, for a new cluster. Empty: on, if the server has the patches.
transparent: ""
# cluster.other_engines likewise: convert (the default), refuse or keep.
otherEngines: ""

resources:
  requests: {cpu: 250m, memory: 1Gi}

# Kubernetes cannot change these after the installation.
storage:
  size: 20Gi
  className: ""
# The volume at /var/tmp, where a backup's test restores the whole database. Without one it is an emptyDir.
scratchVolume: {}

scrub:
  enabled: true
  options: []

backup:
  url: "" # s3://BUCKET/PREFIX turns backups on
  every: 1d
  at: "02:00" # UTC
  keepFor: "" # that of the archive, or 14d
  testEvery: 7d
  takeOver: false
  newArchive: false

# Fills a new cluster from an archive. It has no effect while any node has data.
restore:
  url: ""
  to: latest # or a time in UTC
  before: 0 # a seqno, in place of `to`
  options: []

# The store of `backup` and `restore`.
s3:
  endpoint: ""
  region: ""
  urlStyle: ""
  credentialsSecret: "" # has the file `credentials`
  keySecret: "" # has archive.key, which encrypts the archive
  caSecret: "" # has ca.crt
  # In place of credentialsSecret.
  webIdentity:
    roleArn: ""
    stsEndpoint: ""
    audience: sts.amazonaws.com
  sse: ""
  sseKmsKeyId: ""

arbitrator:
  enabled: false
  storageSize: 5Gi
  resources:
    requests: {cpu: 50m, memory: 128Mi}
  podLabels: {}
  podAnnotations: {}
  affinity: {}
  topologySpreadConstraints: []

# HAProxy, behind the Services for the writer and for readers.
proxy:
  replicas: 2
  maxConnections: 4000
  resources:
    requests: {cpu: 50m, memory: 128Mi}
  podLabels: {}
  podAnnotations: {}
  affinity: {}
  topologySpreadConstraints: []
  sidecars: []

# Generates the Secrets, replaces outdated pods, and removes former members.
controller:
  progressDeadlineSeconds: 1800
  resources:
    requests: {cpu: 10m, memory: 64Mi}
    limits: {memory: 256Mi}
  podLabels: {}
  podAnnotations: {}
  affinity: {}

service:
  type: ClusterIP
  annotations: {}

serviceAccount:
  annotations: {}

# A ServiceMonitor and a PrometheusRule for the Prometheus operator.
monitoring:
  enabled: false
  rules: true
  labels: {}

networkPolicy: true
clusterDomain: cluster.local

# `preferred` lets members share a machine, whose failure can then cost the quorum.
antiAffinity: required
topologyKey: kubernetes.io/hostname
nodeSelector: {}
tolerations: []
priorityClassName: ""

commonLabels: {}
commonAnnotations: {}

# For OpenShift: leaves out runAsUser, runAsGroup and fsGroup, which are otherwise 999.
platformAssignsIds: false
# For all pods and containers, on top of settings that meet the standard `restricted`.
podSecurityContext: {}
securityContext: {}

# For the database pods.
affinity: {}
topologySpreadConstraints: []
initContainers: []
sidecars: []
podLabels: {}
podAnnotations: {}
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
