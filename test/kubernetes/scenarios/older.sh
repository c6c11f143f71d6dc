# Today's image replaces no pod of a cluster of format 9, and comes over when all pods are deleted, as the controller advises.
install_former "$OLDER" older
before=$(identities)
pods=$(uids db-{0..2})

must quietly change --set image=localhost/lockstep:next
expect "the controller refuses" within 300 says "has format 9 or lower and the image needs 10" controller_log
expect_same "and has replaced no pod" "$pods" "$(uids db-{0..2})"
expect "the cluster never lost quorum" kept_writing 2

writer_stop
must quietly kubectl delete pods --selector lockstep/member-of=db
expect "after a stop of all pods the rollout ends" quietly kubectl rollout status --timeout 15m deployment/db-controller
expect_same "all pods have the image" localhost/lockstep:next "$(images db-{0..2})"
expect_same "the Secrets, claims, Services and the cluster are the same" "$before" "$(identities)"
writer_start
expect_no_loss db-{0..2}
touch "$KUBE/usable"
