# Turns on what the defaults leave off, for scripts/check-chart and the API server of test/kubernetes.
nodes: 2
arbitrator:
  enabled: true
  podLabels: {role: arbitrator}
  podAnnotations: {a: b}
  affinity: &zone
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms: [{matchExpressions: [{key: zone, operator: Exists}]}]
  topologySpreadConstraints: &spread [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway}]
proxy:
  podLabels: {role: proxy}
  podAnnotations: {scrape: true}
  affinity: *zone
  topologySpreadConstraints: *spread
  sidecars: &sidecars
    - name: sidecar
      image: sidecar
      ports: [{containerPort: 9104}]
      securityContext: &restricted {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
controller: {progressDeadlineSeconds: 7200, podLabels: {role: controller}, podAnnotations: {a: b}, affinity: *zone}
global: {imageRegistry: registry.example.com, imagePullSecrets: [shared]}
auth: {database: shop, user: shop, existingSecret: passwords}
tls: {existingSecret: certificates}
settings: {max_allowed_packet: 1073741824, long_query_time: 0.5, slow_query_log: true, log_bin: binlog, init_connect: 'SET @a = "#"'}
providerOptions: {log.retention: P3D, gcs: {fc_limit: 128}, socket.compression: false}
transparent: true
otherEngines: refuse
storage: {className: fast}
scratchVolume:
  emptyDir: {sizeLimit: 50Gi}
scrub:
  options: [--exclude=shop.cache]
backup: {url: "s3://backups/new", keepFor: 30d, testEvery: 0, newArchive: true}
restore: {url: "s3://backups/old", before: 123456789}
s3:
  endpoint: https://s3.example.com
  keySecret: key
  caSecret: ca
  webIdentity: {roleArn: "arn:aws:iam::1:role/db", stsEndpoint: "https://sts.example.com"}
  sse: aws:kms
  sseKmsKeyId: alias/db
monitoring:
  enabled: true
  labels: {release: prometheus}
service:
  annotations: {a: b}
antiAffinity: preferred
imagePullSecrets: [{name: registry}]
nodeSelector: {disk: ssd}
tolerations: [{key: database, operator: Exists}]
priorityClassName: high
commonLabels: {team: 7}
commonAnnotations: {owner: shop}
serviceAccount:
  annotations: {a: b}
platformAssignsIds: true
podSecurityContext: {supplementalGroups: [5555], fsGroupChangePolicy: Always}
securityContext: {readOnlyRootFilesystem: false}
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - {weight: 1, podAffinityTerm: {topologyKey: zone, labelSelector: {matchLabels: {app: batch}}}}
topologySpreadConstraints: *spread
initContainers: [{name: first, image: first, securityContext: *restricted}]
sidecars: *sidecars
podLabels: {role: node}
podAnnotations: {a: b}
extraEnv: [{name: TZ, value: UTC}]
extraVolumes: [{name: first, configMap: {name: first}}]
extraVolumeMounts: [{name: first, mountPath: /docker-entrypoint-initdb.d}]
