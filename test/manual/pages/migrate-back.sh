# docs/operating/migrate.md: the quick start's cluster, which has TLS, to Galera and back. Each time doctor has no warning.
. "$LS_ROOT/test/manual/migration.sh"
section operating/migrate.md "With lockstepctl"
untested "apt install" "the quick start has run it"
untested admin-login "init has created it"
untested wsrep_ignore_apply_errors "init has set it"
for i in 1 2 3; do append $i "$MIGRATE_CNF" "[sst]"; done
to_galera
expect "check has warned that the health endpoint goes" grep -q "^warning .*lockstep-health" "$LS_WORK/checked"
doctor_is_clean
must ask 2 "INSERT INTO shop.item VALUES (2)"
NO_NOTE=1 to_lockstep
doctor_is_clean
expect "the rows of both providers are there" has_items 3 1,2
