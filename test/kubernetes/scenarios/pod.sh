# lockstepctl and lockstep-service in a pod; a renewed certificate.
use_release
containers() { field '{.status.containerStatuses[0].containerID}' pod db-1; }
server_pid() { in_pod db-1 pidof mariadbd; }
container=$(containers) server=$(server_pid)

# The pods trust a further CA.
must quietly openssl req -x509 -newkey ed25519 -nodes -subj /CN=next -keyout next.key -out next.crt
must quietly kubectl patch secret db-tls --patch "{\"data\":{\"ca.crt\":\"$(secret db-tls 'ca\.crt' | cat - next.crt | base64 -w 0)\"}}"

expect "lockstepctl restart works" quietly in_pod db-1 lockstepctl restart --drain-timeout 2
expect_different "the server is a new process" "$server" "$(server_pid)"
expect_same "in the same container" "$container" "$(containers)"
for command in "init other" invite adopt standalone "tls renew"; do
    # shellcheck disable=SC2086 # words
    expect "$command points to the chart" says "helm upgrade" in_pod db-1 lockstepctl $command
done
expect "a running server is not bootstrapped" says "the server is running" in_pod db-1 lockstep-service bootstrap
expect "an unknown unit is named" says "no unit 'scrub'" in_pod db-1 lockstep-service start scrub
must in_pod db-1 lockstep-service stop lockstep-scrub.service mariadb
expect "a bootstrap that the provider refuses fails" says "the server has exited" in_pod db-1 lockstep-service bootstrap
for unit in mariadb lockstep-scrub; do
    must in_pod db-1 sh -c "$(in_pod db-1 lockstep-service status $unit | cut -d "'" -f 2)"
    expect "the advice of status starts $unit" in_pod db-1 lockstep-service is-active $unit
done
must is_healthy
expect_same "still in the same container" "$container" "$(containers)"

must quietly in_pod db-1 lockstepctl backup setup --yes file:///var/lib/lockstep/archive
must quietly kubectl delete pod db-1
must is_healthy
expect "backups that were set up by hand outlast the pod" in_pod db-1 lockstep-service is-active lockstep-archive lockstep-backup
expect "and can be turned off" quietly in_pod db-1 lockstepctl backup setup --off --yes
expect "a pod loads a changed Secret" within 180 says "reloaded the files" kubectl logs db-0
expect "the cluster had no outage" kept_writing 2
expect_no_loss db-{0..2}
