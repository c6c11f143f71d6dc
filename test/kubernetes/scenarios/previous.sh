# A release of 0.8.0's chart and image takes today's chart: with a broken image and a rollback, with its own image, and with today's.
install_former "$PREVIOUS" previous
before=$(identities)

must quietly change --set image=localhost/lockstep:broken
must within 300 says broken images db-{0..2}
expect "a rollback to 0.8.0's chart ends" quietly helm rollback db 1 --wait --timeout 10m
expect_same "with the former image" localhost/lockstep:previous "$(images db-{0..2})"

expect "the upgrade of the chart alone ends" quietly helm upgrade db charts/lockstep --reuse-values --wait --timeout 20m
expect_same "today's controller has restarted each pod once" 3 "$(controller_log | grep -c replacing)"
expect_same "with the former image" localhost/lockstep:previous "$(images db-{0..2})"
expect_same "and the new defaults" "1 1 1" "$(for pod in db-{0..2}; do through "$pod" 'SELECT @@GLOBAL.wsrep_sync_wait'; done | xargs)"

expect "the upgrade of the image ends" quietly guide max_connections=500
expect_same "all pods have it" localhost/lockstep:next "$(images db-{0..2})"
expect "the controller says that the raise is due" says "format is 10.*upgrade-format" controller_log
expect "the cluster format can be raised" quietly in_pod db-0 lockstepctl upgrade-format --yes
expect "the cluster never lost quorum" kept_writing 2
expect_same "the Secrets, claims, Services and the cluster are the same" "$before" "$(identities)"
expect_no_loss db-{0..2}
touch "$KUBE/usable"
