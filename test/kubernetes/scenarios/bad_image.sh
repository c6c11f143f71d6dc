# An image whose server does not start, first on one pod and then on all.
use_release
expect "an upgrade to it fails" fails upgrade --set image=localhost/lockstep:broken
expect "and says why" output_has "keeps crashing"
expect_same "only one pod was replaced" "1 2" "$(field '{.status.updatedReplicas} {.status.readyReplicas}' statefulset db)"
expect "a rollback ends" quietly helm rollback db --timeout 10m
expect "and heals the cluster" is_healthy
expect "which had no outage" kept_writing 2

must quietly upgrade --set image=localhost/lockstep:broken --no-hooks
must quietly kubectl delete pod db-{0..2}
must within 300 says '^([1-9] ?){3}$' field '{.items[*].status.containerStatuses[0].restartCount}' pod db-{0..2}
expect "while all pods crash, fewer nodes are refused" fails upgrade --set nodes=1
expect "with the reason" output_has "are not Synced: db-0"
expect "an upgrade to a good image ends" quietly upgrade --set image=localhost/lockstep:10.11,nodes=3 --wait
expect "and heals the cluster" is_healthy
expect_no_loss db-{0..2}
