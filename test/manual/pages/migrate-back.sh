# docs/operating/migrate.md: the quick start's cluster, which has TLS, to Galera and back. Each time doctor has no warning.
. "$LS_ROOT/test/manual/migration.sh"
section operating/migrate.md "With lockstepctl"
untested "apt install" "the quick start has run it"
untested admin-login "init has created it"
untested wsrep_ignore_apply_errors "init has set it"
for i in 1 2 3; do append $i "$MIGRATE_CNF" "[sst]"; done
shell 1 "lockstepctl backup setup file:///srv/lockstep --yes; lockstepctl backup"
must proxy_start
to_galera
for loss in lockstep-health "Backups end" "The scrub ends"; do
    expect "check has warned: $loss" grep -q "^warning .*$loss" "$LS_WORK/checked"
done
expect "verify repeats that backups end" grep -q "Backups end" "$LS_WORK/verify"
expect "clients write through the unchanged proxy" until_true proxy_writes_to db1
EXIT=1 shell 1 "systemctl start lockstep-backup"
shell "1 2 3" "$(grep -oE 'systemctl disable [a-z. -]+' "$LS_WORK/checked")"
shell 2 "lockstepctl tls renew"
shell 1 "systemctl stop mariadb"
expect "the next node takes the writes over" until_true proxy_writes_to db2
shell 1 "systemctl start mariadb; systemctl is-enabled lockstep-health"
must all_synced 1 2 3
doctor_is_clean
must ask 2 "INSERT INTO shop.item VALUES (2)"
NO_NOTE=1 to_lockstep
expect "the daemon serves the proxy under Lockstep too" until_true proxy_writes_to "db[123]"
doctor_is_clean
expect "the rows of both providers are there" has_items 3 1,2
