# The steps of docs/operating/migrate.md on db1, db2 and db3, for the pages that migrate.
# shellcheck disable=SC2034 # for the pages
MIGRATE_CNF=/etc/mysql/mariadb.conf.d/70-migrate.cnf

# galera_cluster: Debian's Galera without TLS, with row 1 in shop.item.
galera_cluster() {
    local i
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
binlog_format = row
innodb_autoinc_lock_mode = 2
bind-address = 0.0.0.0
CNF
    done
    shell 1 galera_new_cluster
    shell "2 3" "systemctl start mariadb"
    must all_synced 1 2 3
    must ask 1 "CREATE DATABASE shop; CREATE TABLE shop.item (id INT PRIMARY KEY); INSERT INTO shop.item VALUES (1)"
    must [ "$(sst_counts 1 2 3)" = "0 1 1" ]
}

# proxy_start: the recommended HAProxy configuration, at the address of db6.
proxy_start() {
    ask 1 "CREATE USER app IDENTIFIED BY 'secret'; GRANT ALL ON shop.* TO app" || return 1
    cp "$LS_ROOT/scripts/examples/haproxy-writer-follows.cfg" "$LS_WORK/haproxy.cfg" && haproxy_unconfine "$LS_WORK/haproxy.cfg"
    into_space 6 setsid haproxy -db -f "$LS_WORK/haproxy.cfg" >"$LS_WORK/haproxy.log" 2>&1 &
    LS_PID["haproxy"]=$!
    disown $!
    until_true proxy_writes_to "db[123]"
}

# proxy_writes_to REGEX: a client commits through that proxy, on such a node.
proxy_writes_to() {
    in_space 6 mariadb --no-defaults --host=127.0.0.1 --user=app --password=secret --connect-timeout=5 \
        -Ne "REPLACE INTO shop.item VALUES (1); SELECT @@wsrep_node_name" 2>/dev/null | grep -qx "$1"
}

# printed_steps FILE: the numbered steps in that output of `check` or `fence`, as HOSTS|COMMAND.
printed_steps() { sed -nE '/^[0-9]+\. On / { s/^[0-9]+\. On //; s/(, at the same time)?:$//; s/db|,//g; N; s/\n +/|/; p }' "$1"; }

# migrate PROVIDER FRAGMENT [HEADING]: steps 3 to 7. The fragment names the commands that the page promises for this case.
migrate() {
    local to="s/--to lockstep/--to ${1,}/; s/(to|run|Install) Lockstep/\\1 $1/" predicted hosts command verify ssts
    ssts=$(sst_counts 1 2 3)
    step 1 "migrate check"
    EDIT="$to; ${NO_NOTE:+/evs.send_window/d}" prints "migrate check"
    cp "$LS_WORK/output" "$LS_WORK/checked"
    predicted=$(printed_steps "$LS_WORK/output")
    ANSWER=y EDIT=$to step 1 "lockstepctl migrate fence --to lockstep"
    never_says "lockstepctl:|[Ee]rror 1210"
    HEADING=${3:-$HEADING} EDIT="$to; s/UUID:SEQNO/.../" prints "$2"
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
    shell 2 "lockstepctl verify"
}

to_lockstep() {
    if [ "$RELEASE" = bookworm ]; then migrate Lockstep "--position"; else migrate Lockstep "1. On db3"; fi
    USED+=("1. On db3")
    for i in 1 2 3; do expect "db$i has the plugin" status_is $i lockstep_node_name db$i; done
}

to_galera() {
    NO_NOTE=1 migrate Galera "--position" "The way back"
    for i in 1 2 3; do
        expect "db$i runs Galera" status_is $i wsrep_provider_name Galera
        expect "and flushes at each commit" answers $i "SELECT @@innodb_flush_log_at_trx_commit" 1
        expect_silent "no file of Lockstep is left" on $i find /var/lib/mysql -maxdepth 1 -name 'lockstep*'
    done
}

# doctor_is_clean: step 10. EDIT can add an option.
doctor_is_clean() {
    step 3 '$ lockstepctl doctor'
    EDIT='' prints '$ lockstepctl doctor'
}
