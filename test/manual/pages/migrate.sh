# docs/operating/migrate.md: from Debian's Galera without TLS to Lockstep and back, with lockstepctl. Neither way takes an SST.
. "$LS_ROOT/test/manual/migration.sh"
must hosts_up 1 2 3
galera_cluster

warns_only_of_tls() {
    EXIT=1 step 3 '$ lockstepctl doctor'
    says "^warning: tls on"
    says "^0 errors, 1 warning,"
    EDIT='s/$/ --ignore tls/' doctor_is_clean
}

section operating/migrate.md "With lockstepctl"
pid=$(server_pid 1)
TOGETHER=1 step "1 2 3" "apt install"
expect_same "Galera keeps running" "$pid" "$(server_pid 1)"
ANSWER=y step 2 admin-login
for i in 1 2 3; do append $i "$MIGRATE_CNF" wsrep_ignore_apply_errors; done
untested "[sst]" "this cluster has no TLS"
to_lockstep
warns_only_of_tls
must ask 3 "INSERT INTO shop.item VALUES (2)"

# What a Lockstep node commonly has, and Galera cannot start with or makes unsafe.
for i in 1 2 3; do
    printf '%s\n' 'innodb_flush_log_at_trx_commit = 0' 'lockstep_health_port = 9200' \
        'wsrep_provider_options = "evs.send_window=512;log.retention=P2D"' >>"$LS_WORK/db$i/etc/mysql/mariadb.conf.d/60-galera.cnf"
done
rolling_restart 1 2 3
to_galera
warns_only_of_tls
expect "the rows of both providers are there" has_items 2 1,2
