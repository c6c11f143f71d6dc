# An image whose server does not start, first on one pod and then on all.
use_release
expect "an upgrade to it fails" fails upgrade --set image=localhost/lockstep:broken --timeout 30s
expect "and the controller's events say why" within 400 says "keeps crashing" guide 'kubectl describe'
expect_same "only one pod was replaced" "1 2" "$(field '{.status.updatedReplicas} {.status.readyReplicas}' statefulset db)"
expect "the cluster had no outage" kept_writing 2

old=$(field '{range .items[*]}{.metadata.name} {.spec.containers[0].image}{"\n"}{end}' pod db-{0..2} | awk '!/broken/ { print $1; exit }')
before=$(uids "$old")
must in_pod "$old" lockstep-service stop mariadb
must quietly kubectl wait --for condition=Ready=false --timeout 2m "pod/$old"
sleep 15
expect_same "an old pod that is down meanwhile keeps its image" "$before" "$(uids "$old")"
must in_pod "$old" lockstep-service start mariadb
expect "a rollback ends" quietly helm rollback db --wait --timeout 10m
expect "and heals the cluster" is_healthy

must quietly change --set image=localhost/lockstep:broken
must quietly kubectl delete pod db-{0..2}
must within 300 says '^([1-9] ?){3}$' field '{.items[*].status.containerStatuses[0].restartCount}' pod db-{0..2}
expect "while all pods crash, fewer nodes are refused" fails upgrade --set nodes=1
expect "with the reason" output_has "are not Synced: db-0"
expect "an upgrade to a good image ends" quietly upgrade --set image=localhost/lockstep:10.11,nodes=3
expect "and heals the cluster" is_healthy
expect_no_loss db-{0..2}
