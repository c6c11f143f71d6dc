# A random user id without a name, in the group 0, as OpenShift assigns one. Two nodes and an arbitrator.
fresh_namespace restricted
id=$((ASSIGNED_ID + RANDOM % 10000))
expect "the installation ends, with an SST" quietly helm install db charts/lockstep --wait --timeout 15m \
    --set image=localhost/lockstep:10.11,nodes=2,arbitrator.enabled=true,platformAssignsIds=true \
    --set "podSecurityContext.runAsUser=$id,podSecurityContext.fsGroup=$ASSIGNED_ID"
log_in_with db-auth
expect "the cluster is healthy" is_healthy 2
writer_start
for pod in $(field '{.items[*].metadata.name}' pods); do
    expect_same "$pod runs as $id" "$id 0" "$(in_pod "$pod" stat -c '%u %g' /proc/1)"
done
expect "the scrub has begun" within 300 says '^lockstep_scrub_interval' in_pod db-0 curl -s 127.0.0.1:9200/metrics
must quietly in_pod db-1 lockstepctl backup setup --yes file:///var/lib/lockstep/archive
expect "a backup appears" within 300 says '[0-9]{8}T[0-9]{6}Z' in_pod db-1 lockstepctl backup list
expect "and its restore equals the cluster" within 200 in_pod db-1 lockstepctl backup test
expect "lockstepctl restart works" quietly in_pod db-0 lockstepctl restart --drain-timeout 2
expect_no_loss db-{0,1}
