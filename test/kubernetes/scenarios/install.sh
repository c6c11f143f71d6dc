# The guide's installation, in a namespace that enforces the standard `restricted`.
use_release
expect "lockstepctl status needs no options" quietly guide 'lockstepctl status'
expect "nor on a node that came by SST" quietly in_pod db-2 lockstepctl status
expect "all nodes use TLS" quietly in_pod db-1 lockstepctl tls status
expect "doctor finds nothing, but for this machine's speed" quietly in_pod db-0 lockstepctl doctor --ignore={sync-time,round-trip,flow-control}
expect_same "a node has parallel appliers, and a server_id of its own" $'4\t3' "$(through db-2 'SELECT @@wsrep_slave_threads, @@server_id')"
expect_same "all pods have resource requests" Burstable "$(field '{..qosClass}' pods | xargs -n 1 | sort -u)"
expect "the scrub has begun" within 300 says '^lockstep_scrub_interval' in_pod db-0 curl -s 127.0.0.1:9200/metrics
expect "the application has its database" through db 'CREATE OR REPLACE TABLE shop.item (id INT PRIMARY KEY)' --user shop --password="$(guide .data.password)"
expect "root gets a session in a pod" says '^root@localhost' guide 'mariadb -u root' <<<'SELECT CURRENT_USER()'
expect "a client can verify the Service's certificate" \
    in_pod db-0 mariadb -h db -u root "-p$(secret db-auth root-password)" --ssl-ca /run/tls/ca.crt --ssl-verify-server-cert -e 'DO 0'
helm template all charts/lockstep --values charts/lockstep/ci/everything-values.yaml --set monitoring.enabled=false >all.yaml
expect "the API server takes the manifests of the other values" quietly kubectl create --dry-run=server --warnings-as-errors -f all.yaml
expect_no_loss db-{0..2}
