# docs/operating/migrate.md: from Debian's Galera to Lockstep and back, with lockstepctl. Neither way takes an SST.
must hosts_up 1 2 3
TOGETHER=1 shell "1 2 3" "systemctl stop mariadb"
for i in 1 2 3; do
    cat >>"$LS_WORK/db$i/etc/mysql/mariadb.conf.d/60-galera.cnf" <<CNF
wsrep_on = ON
wsrep_provider = /usr/lib/galera/libgalera_smm.so
wsrep_provider_options = "evs.send_window=512"
wsrep_cluster_name = production
wsrep_cluster_address = gcomm://10.0.0.1,10.0.0.2,10.0.0.3
wsrep_node_name = db$i
wsrep_node_address = 10.0.0.$i
wsrep_sst_method = mariabackup
wsrep_sst_auth = mysql:
wsrep_ignore_apply_errors = 3
binlog_format = row
innodb_autoinc_lock_mode = 2
bind-address = 0.0.0.0
CNF
done
shell 1 galera_new_cluster
shell "2 3" "systemctl start mariadb"
must all_synced 1 2 3
must ask 1 "CREATE DATABASE shop; CREATE TABLE shop.item (id INT PRIMARY KEY); INSERT INTO shop.item VALUES (1)"
ssts=$(sst_counts 1 2 3)
must [ "$ssts" = "0 1 1" ]

# printed_steps FILE: the numbered steps in that output of `check` or `fence`, as HOSTS|COMMAND.
printed_steps() { sed -nE '/^[0-9]+\. On / { s/^[0-9]+\. On //; s/(, at the same time)?:$//; s/db|,//g; N; s/\n +/|/; p }' "$1"; }

# migrate PROVIDER FRAGMENT: steps 3 to 9. The fragment names the commands that the page promises for this case.
migrate() {
    local to="s/--to lockstep/--to ${1,}/; s/(to|run|Install) Lockstep/\\1 $1/" predicted hosts command verify
    step 1 "migrate check"
    if [ "$1" = Lockstep ]; then prints "migrate check"; else EDIT="$to; /evs.send_window/d" prints "migrate check"; fi
    predicted=$(printed_steps "$LS_WORK/output")
    ANSWER=y EDIT=$to step 1 "lockstepctl migrate fence --to lockstep"
    never_says "lockstepctl:|[Ee]rror 1210"
    EDIT="$to; s/UUID:SEQNO/.../" prints "$2"
    printed_steps "$LS_WORK/output" >"$LS_WORK/steps"
    expect_same "check has predicted the steps" "$predicted" "$(sed -E 's/--position [^ ]+/--position UUID:SEQNO/' "$LS_WORK/steps")"
    EXIT=1 shell 2 "lockstepctl status"
    says fenced

    from_page script "lockstepctl migrate verify"
    on 1 timeout 400 bash -ec "$TEXT" >"$LS_WORK/verify" 2>&1 </dev/null &
    verify=$!
    while IFS='|' read -r hosts command <&3; do TOGETHER=1 shell "$hosts" "$command" 3<&-; done 3<"$LS_WORK/steps"
    expect "verify succeeds" wait $verify
    cp "$LS_WORK/verify" "$LS_WORK/output"
    EDIT=$to prints "From the fence"
    never_says "lockstepctl:"
    expect_same "the journals show no SST either" "$ssts" "$(sst_counts 1 2 3)"
    # This cluster had no TLS before, and the other three checks measure the machine.
    EDIT='s/$/ --ignore tls --ignore sync-time --ignore round-trip --ignore flow-control/' step 3 "lockstepctl doctor"
    says "0 errors, 0 warnings"
    shell 2 "lockstepctl verify"
}

section operating/migrate.md "With lockstepctl"
pid=$(server_pid 1)
TOGETHER=1 step "1 2 3" "apt install"
expect_same "Galera keeps running" "$pid" "$(server_pid 1)"
ANSWER=y step 2 admin-login
if [ "$RELEASE" = bookworm ]; then migrate Lockstep "--position"; else migrate Lockstep "1. On db3"; fi
USED+=("1. On db3")
for i in 1 2 3; do expect "db$i has the plugin" status_is $i lockstep_node_name db$i; done
must ask 3 "INSERT INTO shop.item VALUES (2)"

# What a Lockstep node commonly has, and Galera cannot start with or makes unsafe.
for i in 1 2 3; do
    printf '%s\n' 'innodb_flush_log_at_trx_commit = 0' 'lockstep_health_port = 9200' \
        'wsrep_provider_options = "evs.send_window=512;log.retention=P2D"' >>"$LS_WORK/db$i/etc/mysql/mariadb.conf.d/60-galera.cnf"
done
rolling_restart 1 2 3
migrate Galera "--position"
for i in 1 2 3; do
    expect "db$i runs Galera" status_is $i wsrep_provider_name Galera
    expect "and flushes at each commit" answers $i "SELECT @@innodb_flush_log_at_trx_commit" 1
    expect_silent "no file of Lockstep is left" on $i find /var/lib/mysql -maxdepth 1 -name 'lockstep*'
done
expect "the rows of both providers are there" has_items 2 1,2
