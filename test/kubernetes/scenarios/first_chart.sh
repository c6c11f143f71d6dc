# A release of 0.5.0's chart and image takes today's chart: with a broken image and a rollback, with its own image, and with today's.
install_former "$FIRST_CHART" first-chart
before=$(identities)

must quietly change --set image=localhost/lockstep:broken
must within 300 says broken images db-{0..2}
expect "a rollback to 0.5.0's chart ends" quietly helm rollback db 1 --wait --timeout 10m
expect_same "with the former image" localhost/lockstep:first-chart "$(images db-{0..2})"
expect "and without the controller" fails kubectl get deployment db-controller

expect "the upgrade of the chart alone ends" quietly helm upgrade db charts/lockstep --reuse-values --wait --timeout 20m
expect_same "with each pod replaced once" 3 "$(controller_log | grep -c replacing)"
expect "so does that of the image" quietly guide max_connections=500
expect_same "all pods have it" localhost/lockstep:next "$(images db-{0..2})"
expect "the cluster never lost quorum" kept_writing 2
expect_same "the Secrets, claims, Services and the cluster are the same" "$before" "$(identities)"
expect "the Secrets are safe from Argo CD" says 'Prune=false' field '{.metadata.annotations}' secret db-auth
expect "the application logs in" through db 'USE shop' --user shop --password="$(guide .data.password)"
expect_no_loss db-{0..2}
touch "$KUBE/usable"
