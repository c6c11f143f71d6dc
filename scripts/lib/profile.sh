# shellcheck shell=bash
# PROFILE=production sets the servers of server.sh up as users do. test/cluster/README.md describes the ingredients.
#
# profile_has INGREDIENT              it is in effect
# profile_without INGREDIENT REASON   leaves it out; before work_begin
# CREATE USER name$IDENTIFIED         an account with the password that all clients send, which is in MYSQL_PWD
#
# PROFILE_WITHOUT="INGREDIENT..." leaves some out of one run, which shows the one that a failure depends on.

: "${PROFILE:=default}"
LS_INGREDIENTS="binlog encryption log_key compression time_zone events password mariabackup tls slow_syncs schema"
LS_BACKUP_PASSWORD=backup-Secret.2
IDENTIFIED=

profile_knows() { [[ " $LS_INGREDIENTS " = *" $1 "* ]] || die "the profile has no ingredient '$1', only: $LS_INGREDIENTS"; }
profile_has() { profile_knows "$1" && [ "$PROFILE" = production ] && [[ " ${PROFILE_WITHOUT:-} " != *" $1 "* ]]; }

profile_without() {
    [ -n "${2:-}" ] || die "profile_without $1 needs a reason"
    [ -z "$LS_WORK" ] || die "profile_without $1 must come before test_begin"
    profile_has "$1" || return 0
    say "  without $1: $2"
    export PROFILE_WITHOUT="${PROFILE_WITHOUT:-} $1"
}

profile_certificates() {
    local new_certificate=(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 365)
    "${new_certificate[@]}" -subj /CN=profile-ca -keyout "$1/ca.key" -out "$1/ca.pem" &&
        "${new_certificate[@]}" -subj /CN=profile-node -keyout "$1/server.key" -out "$1/server.pem" -CA "$1/ca.pem" -CAkey "$1/ca.key" \
            -addext basicConstraints=CA:FALSE
} 2>/dev/null

# Makes the profile's files in LS_WORK, and sets the environment of everything that this script starts.
profile_begin() {
    local dir=$LS_WORK/profile name
    case $PROFILE in
    default) return 0 ;;
    production) ;;
    *) die "PROFILE is '$PROFILE', but must be default or production" ;;
    esac
    for name in ${PROFILE_WITHOUT:-}; do profile_knows "$name"; done
    need openssl gcc
    for name in $(profile_plugins); do
        [ -r "$name" ] || die "missing: $name (scripts/install-deps installs it)"
    done
    mkdir "$dir" && profile_certificates "$dir" || return 1
    for name in table log; do
        (umask 077 && echo "1;$(openssl rand -hex 32)" >"$dir/$name.keys") || return 1
    done
    if profile_has slow_syncs; then
        gcc -D_GNU_SOURCE -shared -fPIC -o "$dir/sync_delay.so" "$LS_ROOT/test/bench/sync_delay.c" || return 1
        export LS_SYNC_DELAY_US=${LS_SYNC_DELAY_US:-2000}
    fi
    # Newfoundland has daylight saving time and is not a whole number of hours from UTC.
    ! profile_has time_zone || export TZ=NST3:30NDT,M3.2.0,M11.1.0
    if profile_has password; then
        export MYSQL_PWD=root-Secret.1
        (umask 077 && echo "$MYSQL_PWD" >"$dir/password") || return 1
        # shellcheck disable=SC2034 # for the tests
        IDENTIFIED=" IDENTIFIED BY '$MYSQL_PWD'"
    fi
    server_owns "$dir"
}

profile_plugins() {
    ! profile_has encryption || echo /usr/lib/mysql/plugin/file_key_management.so
    ! profile_has compression || echo /usr/lib/mysql/plugin/provider_lz4.so
}

profile_preload() { ! profile_has slow_syncs || echo "$LS_WORK/profile/sync_delay.so"; }

# The statements for a new data directory.
profile_accounts() {
    ! profile_has password || echo "UPDATE mysql.global_priv SET priv = JSON_SET(priv, '\$.plugin', 'mysql_native_password',
        '\$.authentication_string', PASSWORD('$MYSQL_PWD')) WHERE user IN ('root', 'app');"
    ! profile_has mariabackup || echo "CREATE USER mariabackup@localhost IDENTIFIED BY '$LS_BACKUP_PASSWORD';
        GRANT RELOAD, PROCESS, LOCK TABLES, BINLOG MONITOR ON *.* TO mariabackup@localhost;"
}

# The value of wsrep_sst_auth. For mariabackup the password in its own group outweighs this one, so both name one account.
profile_sst_auth() {
    if profile_has mariabackup && [ "$SST" != mysqldump ]; then echo "mariabackup:$LS_BACKUP_PASSWORD"; else echo "root:${MYSQL_PWD:-}"; fi
}

# profile_options OPTIONS: the provider's options, with those of the profile where these do not set up the same thing.
profile_options() {
    local dir=$LS_WORK/profile
    if profile_has tls && [[ $1 != *socket.ssl* ]]; then
        printf '%s;' "socket.ssl_key=$dir/server.key" "socket.ssl_cert=$dir/server.pem" "socket.ssl_ca=$dir/ca.pem"
    fi
    if profile_has log_key && [[ $1 != *log.key_file* && $PROVIDER != *libgalera* ]]; then
        printf '%s;' "log.key_file=$dir/log.keys"
    elif profile_has encryption && [[ $1 != *log.key_file* && $PROVIDER != *libgalera* ]]; then
        printf '%s;' log.encrypt=no
    fi
    echo "$1"
}

# profile_settings I: the lines for [mysqld] of node I.
profile_settings() {
    local dir=$LS_WORK/profile
    ! profile_has binlog || printf '%s\n' log-bin=bin log-slave-updates log-bin-trust-function-creators server-id=1 \
        wsrep-gtid-mode=ON wsrep-gtid-domain-id=7 "gtid-domain-id=$((70 + $1))"
    ! profile_has encryption || printf '%s\n' plugin-load-add=file_key_management "file-key-management-filename=$dir/table.keys" \
        innodb-encrypt-tables=ON innodb-encrypt-log=ON innodb-encrypt-temporary-tables=ON innodb-encryption-threads=1 \
        aria-encrypt-tables=ON encrypt-binlog=ON encrypt-tmp-files=ON encrypt-tmp-disk-tables=ON
    ! profile_has compression || printf '%s\n' plugin-load-add=provider_lz4 innodb-compression-algorithm=lz4 innodb-compression-default=ON
    ! profile_has events || echo event-scheduler=ON
    ! profile_has tls || printf '%s\n' "ssl-key=$dir/server.key" "ssl-cert=$dir/server.pem" "ssl-ca=$dir/ca.pem"
}

# profile_groups I: the other groups of its option file.
profile_groups() {
    ! profile_has mariabackup || printf '%s\n' '[mariabackup]' user=mariabackup "password=$LS_BACKUP_PASSWORD" \
        "socket=$(node_dir "$1")/sock" parallel=2
}

# profile_bootstrapped I: the first node that bootstraps a cluster creates the schema, so that the others get it by SST.
profile_bootstrapped() {
    profile_has schema && [ ! -e "$LS_WORK/profile/cluster" ] || return 0
    client "$1" <"$LS_ROOT/scripts/lib/profile.sql" && status "$1" wsrep_cluster_state_uuid >"$LS_WORK/profile/cluster"
}
