# Backups with an access key; a new cluster at a point in time, which uses a web identity and server-side encryption.
# The store listens on the bridge.
use_release
STORE=http://10.90.0.1:9000
steer() { client curl --silent --fail "$STORE/_/$1"; }
daemon store python3 "$LS_ROOT/test/cluster/programs/strict_store.py" 9000 10.90.0.1
must within 30 steer key/static/secret
printf 'aws_access_key_id = static\naws_secret_access_key = secret\n' >credentials
yaml_of "$GUIDE" s3: | sed "s,https://.*,$STORE," >s3.yaml
must quietly kubectl delete secret archive --ignore-not-found
must guide 'openssl rand'
must quietly guide 'secret generic archive'
expect "the upgrade turns backups on" quietly guide backup.url=
expect "the first backup appears" within 300 says '[0-9]{8}T[0-9]{6}Z' guide 'backup list'
expect "without an outage" kept_writing 2

writer_stop
sleep 1
moment=$(date --utc '+%F %T')
rows=$(through db 'SELECT COUNT(*), SUM(id) FROM witness.acked')
writer_start
expect "a test of the backup equals the cluster" quietly in_pod db-1 lockstepctl backup test
must quietly change --set backup.url=
must quietly kubectl delete pod db-{0..2}
expect "the cluster returns after all pods are deleted" is_healthy
expect "without backup.url, the archiver stops" within 60 fails in_pod db-0 lockstep-service is-active lockstep-archive
expect_no_loss db-{0..2}
writer_stop

must steer key/temporary/secret/token
must steer "trust/arn:aws:iam::111122223333:role%2Fbackups/system:serviceaccount:$(field '{.metadata.namespace}' pod db-0):copy"
must steer encryption/aws:kms/alias%2Fbackups
yaml_of "$LS_ROOT/docs/reference/chart.md" s3: | sed "s,https://.*,$STORE," >s3.yaml
must quietly guide restore.url= "s/2026-03-01 14:05:00/$moment/; s|\$|,backup.url=s3://backups/shop,backup.takeOver=true|"
expect "without the archive's key, no cluster starts" within 300 says "no cluster is started" kubectl logs copy-0
must quietly helm upgrade copy charts/lockstep --reset-then-reuse-values --wait --timeout 15m --set s3.keySecret=archive
log_in_with copy-auth
expect "with it, the new cluster comes up under its own password" is_healthy 3 copy
expect_same "and has exactly the rows of that moment" "$rows" "$(through copy-2 'SELECT COUNT(*), SUM(id) FROM witness.acked')"
must through copy 'INSERT INTO witness.acked VALUES (1)'
expect "it continues the archive" within 200 in_pod copy-0 lockstepctl backup test
must quietly kubectl delete pod copy-0
expect "its first pod restarts as any other" is_healthy 3 copy
expect_same "and keeps the later commits" 1 "$(through copy-0 'SELECT MIN(id) FROM witness.acked')"
must quietly helm uninstall copy
must quietly kubectl delete pvc data-copy-{0..2}
