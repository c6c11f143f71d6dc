# docs/operating/security.md, on a cluster that init and join have set up: db1 to db3, and the arbitrator db4.
. "$LS_ROOT/test/cluster/lib/ctl.sh"
. "$LS_ROOT/test/cluster/lib/setup.sh"
. "$LS_ROOT/test/cluster/lib/trust.sh"

must hosts_up 1 2 3 4
TOGETHER=1 shell "1 2 3 4" "apt install ./lockstep_*.deb"
expect "the package starts the timer" on 1 systemctl is-active --quiet lockstep-renew.timer
expect "which does nothing without a cluster" on 1 systemctl start lockstep-renew.service
must runs 0 1 init production
must runs 0 3 join --yes "$(invitation 1)"
must runs 0 2 join --yes "$(invitation 3)"
must on 4 systemctl disable --quiet --now mariadb
must runs 0 4 join "$(invitation 3 --arbitrator)"
for i in 1 3 4; do must keep_ca $i first; done

section operating/security.md "Retire a machine"
ANSWER=y step 1 "lockstepctl remove"
prints "is removed"
expect "its CA admits no one" guest_is_refused 3 first 2
must power_cut 3
expect "at its next boot it stays out, and says why" wait_until 180 eval \
    "on 3 journalctl -b -u mariadb | grep 'was removed from the cluster' >/dev/null && on 3 systemctl is-failed --quiet mariadb"
expect "a new invitation adds it again" runs 0 3 join --yes "$(invitation 2)"

section operating/security.md "Renew certificates"
expect "the timer runs after a boot" on 3 systemctl is-active --quiet lockstep-renew.timer
for i in 2 4; do
    tls=$([ $i = 4 ] && echo /etc/lockstep/tls || echo "$NODE_TLS")
    must shorten_certificate $i "$tls"
    expect "its service renews db$i's certificate" on $i systemctl start lockstep-renew.service
    step $i "lockstepctl tls status"
    says "^db$i +on +82[45] +ok"
done

section operating/security.md "Replace the CA"
for i in 4 2 1 3; do
    step $i "lockstepctl tls replace-ca"
    prints "has a new CA"
done
for i in 1 4; do expect "db$i's old CA admits no one" guest_is_refused $i first 2; done
step 1 "admin-login --rotate"
for i in 1 2 3 4; do must machine_kill $i; done
for i in 1 2 3 4; do must host_boot $i; done
expect "the cluster restarts with the new CAs" wait_until 240 eval "on 2 lockstepctl status 2>&1 | grep 'healthy, 4 members' >/dev/null"
