# A new image, a new setting and another application's account, while one node is drained.
use_release
secrets=$(field '{..data}' secret db-auth db-tls)
# The official entrypoint takes this node's system tables for those of an older series.
must in_pod db-2 sh -c 'echo 10.6.0-MariaDB >/var/lib/mysql/mysql_upgrade_info'
must quietly in_pod db-1 lockstepctl drain --timeout 0
expect "the upgrade ends" quietly guide max_connections=500 's/$/,auth.database=crm,auth.user=crm/'
expect_same "all pods have the image" localhost/lockstep:next "$(images db-{0..2})"
for pod in db-{0..2}; do expect_same "$pod has the setting" 500 "$(through "$pod" 'SELECT @@max_connections')"; done
expect_same "the pod that was not ready went first" "controller: replacing db-1" "$(controller_log | grep -m 1 replacing)"
expect "one pod was away at a time" kept_writing 2
expect_same "the passwords and the certificate are the same" "$secrets" "$(field '{..data}' secret db-auth db-tls)"
expect "the new account works" through db 'USE crm' --user crm --password="$(secret db-auth password)"
expect "with MARIADB_AUTO_UPGRADE, the nodes' accounts stay equal" are_equal
expect_no_loss db-{0..2}
