# docs/operating/setup.md: a cluster that came from Galera, with an arbitrator on db4, is adopted under writes and invites db5.
# Then it goes back to Galera, with the certificates that adopt has made.
. "$LS_ROOT/test/manual/migration.sh"
. "$LS_ROOT/test/cluster/lib/ctl.sh"
. "$LS_ROOT/test/cluster/lib/setup.sh"
must hosts_up 1 2 3 4 5
galera_cluster
TOGETHER=1 shell "1 2 3 4 5" "apt install ./lockstep_*.deb"
EXIT=4 shell 1 "lockstepctl adopt"
says "migrate check"

section operating/migrate.md "With lockstepctl"
USED+=("apt install" admin-login wsrep_ignore_apply_errors "[sst]" '$ lockstepctl doctor') # the page migrate has them
shell 1 "lockstepctl admin-login --yes"
to_lockstep
USED+=(--position) # on 11.8 only the way back, below, has these steps
shell 4 "systemctl disable --now mariadb; printf 'GALERA_NODES=10.0.0.1,10.0.0.2\\nGALERA_GROUP=production\\n' >/etc/default/garb
    systemctl enable --now garb"
must until_true status_is 1 wsrep_cluster_size 4
ssts=$(sst_counts 1 2 3)
for i in 1 2 3; do must host_load_start $i; done

section operating/setup.md "Adopt a cluster"
step 1 "adopt --dry-run"
says "socket.transition=yes"
step 1 "lockstepctl adopt"
TOGETHER=1 step "2 3" "lockstepctl adopt"
step 4 "lockstepctl adopt"
prints "All members are adopted"
expect "plain connections end" until_true on 2 sh -c 'lockstepctl tls status >/dev/null'
step 2 "lockstepctl tls status"
for i in 1 2 3; do
    expect "db$i serves the live page" route_is $i /ui 200
    expect "db$i runs the scrub, also after a boot" on $i sh -c 'systemctl is-enabled --quiet lockstep-scrub && systemctl is-active --quiet lockstep-scrub'
done
for i in 1 2 3 4; do
    shell $i "systemctl start lockstep-renew.service; ! grep -rs socket.transition /etc/mysql /etc/default/garb"
done
expect_same "no node has needed an SST" "$ssts" "$(sst_counts 1 2 3)"
shell 5 "$(on 3 lockstepctl invite)"
for i in 1 2 3; do must host_load_stop $i; done
expect_silent "no client has got an error" cat "$LS_WORK"/errors.?
for i in 1 2 3 5; do expect "db$i has every acknowledged row" host_has_load $i 1 2 3; done
expect "the scrub runs on the joiner too" on 5 sh -c 'systemctl is-enabled --quiet lockstep-scrub && systemctl is-active --quiet lockstep-scrub'
shell 5 "systemctl stop mariadb"
shell 4 "systemctl disable --now garb"
shell 1 "lockstepctl remove --yes db5 && lockstepctl remove --yes garb"

section operating/migrate.md "With lockstepctl"
USED+=("apt install" admin-login wsrep_ignore_apply_errors "[sst]" '$ lockstepctl doctor' "1. On db3")
EXIT=1 shell 1 "lockstepctl migrate check --to galera"
says "^blocker .*Append /etc/lockstep/ca/ca.pem of every member to /etc/mysql/lockstep-tls/ca.pem"
shell "1 2 3" "for i in 1 2 3; do ssh db\$i cat /etc/lockstep/ca/ca.pem; done >>/etc/mysql/lockstep-tls/ca.pem"
to_galera
expect "Galera replicates with those certificates" eval "ask 2 'INSERT INTO shop.item VALUES (2)' && has_items 3 1,2"
