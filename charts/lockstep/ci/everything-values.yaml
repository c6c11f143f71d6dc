# Turns on what the defaults leave off, for scripts/check-chart and the API server of test/kubernetes.
nodes: 2
arbitrator: {enabled: true}
auth: {database: shop, user: shop, existingSecret: passwords}
tls: {existingSecret: certificates}
settings: {max_allowed_packet: 1073741824, long_query_time: 0.5, slow_query_log: true, log_bin: binlog, init_connect: 'SET @a = "#"'}
providerOptions: {log.retention: P3D}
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
podAnnotations: {a: b}
extraEnv: [{name: TZ, value: UTC}]
extraVolumes: [{name: first, configMap: {name: first}}]
extraVolumeMounts: [{name: first, mountPath: /docker-entrypoint-initdb.d}]
