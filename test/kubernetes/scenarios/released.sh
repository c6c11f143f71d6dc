# The released manifests, first with the released provider and entrypoint, then with today's image. Their volumes move to the chart.
fresh_namespace baseline
# shellcheck disable=SC2094 # from a commit
released statefulset.yaml >statefulset.yaml
must quietly kubectl create secret generic db --from-literal=root-password=secret
must quietly kubectl apply -f statefulset.yaml
must quietly guide readyReplicas
log_in_with db
writer_start
state_uuid() { through db "SHOW STATUS LIKE 'wsrep_cluster_state_uuid'"; }
uuid=$(state_uuid)
expect "the released entrypoint gives lockstepctl no login" says "Access denied" guide 'lockstepctl status'

must quietly kubectl set image statefulset/db mariadb=localhost/lockstep:10.11
must quietly kubectl set env statefulset/db MARIADB_AUTO_UPGRADE=1
expect "rolling-update brings today's image" quietly client timeout 900 "$LS_ROOT/$RECIPE/rolling-update" db
expect "in which status needs no options" is_healthy
expect "the nodes' accounts are equal" are_equal
expect "backup setup says that its settings would be lost" says "is on no volume" in_pod db-0 lockstepctl backup setup --dry-run file:///tmp/archive

must quietly guide 'delete -f statefulset.yaml'
writer_stop
must quietly guide auth.existingSecret=db
expect "the chart takes the volumes over" is_healthy
expect_same "as the same cluster" "$uuid" "$(state_uuid)"
expect "with TLS" quietly in_pod db-0 lockstepctl tls status

writer_start
must quietly guide 'helm uninstall'
writer_stop
must quietly guide auth.existingSecret=db
expect "a release continues where an uninstalled one has ended" is_healthy
writer_start
expect_no_loss db-{0..2}
