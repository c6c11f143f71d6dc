# shellcheck shell=bash
# On hosts that init and join have set up: remove ends a node, its CA and its admin login, and its invitees stay; it returns by a
# new invitation; each machine replaces its CA, interrupted and with a member down; certificates and CAs renew themselves.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/setup.sh"
. "$(dirname "$0")/lib/hosts.sh"
. "$(dirname "$0")/lib/trust.sh"
test_begin
need openssl
must hosts_make 4
must gcc -shared -fPIC -o "$LS_WORK/kill_at.so" "$LS_ROOT/test/cluster/shims/kill_at.c"
for i in 1 2; do must on $i sh -c 'cat >/root/kill_at.so' <"$LS_WORK/kill_at.so"; done

launch() { on "$1" setsid -f sh -c 'exec mariadbd --user=mysql >>/var/log/lockstep-mariadb.log 2>&1'; }
# stays_out I REGEX
stays_out() { exits_with 1 on "$1" timeout 120 mariadbd --user=mysql && ctl_said "$2"; }
restart() { server_down "$1" && server_up "$1"; }

must runs 0 1 init production
must query 1 "CREATE DATABASE shop; CREATE TABLE shop.item (id INT PRIMARY KEY); CREATE TABLE shop.load (id SERIAL); INSERT INTO shop.item VALUES (1)"
must runs 0 2 join --yes "$(invitation 1)"
must runs 0 3 join --yes "$(invitation 2)"
must runs 0 4 join "$(invitation 2 --arbitrator)"
for i in 1 2; do must keep_ca $i first; done
expect "a member's CA admits a node" guest_is_admitted 2 first 1

say "  the inviter of db3 and db4 is removed, while db3 is down"
password=$(admin_password 2)
on 2 setsid -f mariadb --no-defaults -h "${LS_HOST[1]}" -u lockstep_admin "-p$password" -e "SELECT SLEEP(600)" 2>/dev/null
sleepers() { [ "$(query 1 "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE INFO LIKE 'SELECT SLEEP%'")" = "$1" ]; }
must eventually sleepers 1
must server_down 3
expect "on its own machine" runs 0 2 remove db2 --yes
expect "which ends three things" eval "ctl_said 'its certificate and its CA too' && ctl_said 'new password'"
expect "its login is refused" login_is_denied 2 1 "$password"
expect "it has not learnt the new one" login_is_denied 2 1 "$(admin_password 2)"
expect "its session is closed" eventually sleepers 0
expect "its CA admits no one" guest_is_refused 2 first 1
expect "its invitee returns" server_up 3
expect "renews" runs 0 3 tls renew
expect "and refuses that CA too" guest_is_refused 2 first 3
for i in 1 2 3 4; do must power_cut $i; done
for i in 1 3; do launch $i; done
expect "the arbitrator that it invited starts after an outage" runs 0 4 join
must healthy 3
expect "the removed node does not" stays_out 2 "was removed from the cluster. To add it again, run a new invitation"
word=$(invitation 3)
expect "an invitation warns of its data" unchanged 4 2 "will be lost: .*shop" join "$word"
expect "killed on its way back" killed_at 2 'rename .*tls/cert.pem' join --yes "$word"
expect "it returns by that invitation" runs 0 2 join --yes "$word"
expect "with the login" healthy 2
expect "its former CA stays revoked" guest_is_refused 2 first 2

say "  the first node is lost, removed and reinstalled"
must machine_kill 1
must eventually eval "status_of 3 lockstep_missing_row_00 | grep -q db1"
must runs 0 3 remove db1 --yes
must rm -r "$LS_WORK"/db1/etc/{lockstep,mysql} "$LS_WORK/db1/var/lib/mysql/grastate.dat"
must host_boot 1
expect "the root admits no one" guest_is_refused 1 first 2
expect "a host of the same name joins" runs 0 1 join --yes "$(invitation 2)"
must healthy 1

say "  each machine replaces its CA"
for i in 1 2 3 4; do must keep_ca $i second; done
expect "a dry run changes nothing" unchanged 0 1 "Replacing the CA" tls replace-ca --dry-run
must server_down 3
expect "a stopped node refuses" unchanged 4 3 "no member of a cluster with quorum" tls replace-ca
for step in 'rename .*/next-ca.pem' 'rename .*tls/key.pem' 'rename .*tls/cert.pem'; do
    expect "killed at: $step" killed_at 1 "$step" tls replace-ca
done
expect "a node starts on what that leaves" restart 1
for step in 'rename .*/ca/ca-key.pem' 'rename .*/ca/ca.pem' 'query FLUSH'; do expect "killed at: $step" killed_at 1 "$step" tls replace-ca; done
expect "the timer's command finishes it" eval "runs 0 1 tls renew --if-due && ctl_said 'has revoked the old ones'"
view=$(status_of 2 wsrep_cluster_conf_id)
on 2 bash -c 'until [ -e /root/enough ]; do mariadb -e "INSERT INTO shop.load VALUES ()" || exit 1; done' &
writer=$!
for i in 4 2 2; do expect "db$i replaces it" runs 0 $i tls replace-ca; done
must on 2 touch /root/enough
expect "no write has failed" wait "$writer"
expect_same "and no node has left" "$view" "$(status_of 2 wsrep_cluster_conf_id)"
expect "the node that was down returns" server_up 3
expect "and replaces its own" runs 0 3 tls replace-ca
for i in 1 2 3 4; do
    expect "db$i's old CA admits no one" guest_is_refused $i second $((i % 3 + 1))
    expect "db$i's files are valid" runs 0 $i tls status
done
must server_down 1
must on 1 sh -c 'rm /var/lib/mysql/lockstep-*.sst /var/lib/mysql/grastate.dat'
expect "a node without a log knows the new CAs" server_up 1
must server_down 1
must on 1 sh -c "rm /var/lib/mysql/lockstep-*.sst /var/lib/mysql/grastate.dat; sed -i '/^trusted-key\\|^revoked-key/d' $NODE_TLS/ca.pem"
must on 1 sh -c "sed -i '1,/END CERT/!d' $NODE_TLS/ca.pem; sed -i 's/socket.ssl_key=/socket.transition=yes;pc.wait_prim_timeout=PT8S;&/' $NODE_FILE"
expect "one whose file lacks them says what to do" stays_out 1 "Failed to open channel.*does not know its CA.*run a new invitation on it"
must on 1 sed -i 's/socket.transition=yes;pc.wait_prim_timeout=PT8S;//' "$NODE_FILE"
expect "and that helps" runs 0 1 join "$(invitation 2)"

say "  the arbitrator is removed, and returns"
must runs 0 1 remove db4 --yes
must wait_until 60 eval '! listening 4 4567'
expect "tls status says that it is out" runs 1 4 tls status
expect "it does not start" runs 3 4 join
expect "an invitation from a new CA brings it back" runs 0 4 join "$(invitation 3 --arbitrator)"
must healthy 2

say "  renewals"
expect "nothing is due at first" eval "runs 0 3 tls renew --if-due --json && ctl_json 'not j[\"renewed\"]'"
server=$(on 3 cat /run/mysqld/mysqld.pid)
on 3 sh -c "kill -STOP $server; sleep 3; kill -CONT $server" &
must wait_until 10 on 3 grep -q '^State:.T' "/proc/$server/status"
expect "a renewal waits for a slow server" eval "runs 0 3 tls renew --connect-timeout 1 && ctl_said 'for new connections'"
wait $!
# Time passes: db3's CA has 100 days left, and so has all that it signs.
must on 3 sh -ec "cd /etc/lockstep/ca; openssl x509 -in ca.pem -signkey ca-key.pem -days 100 -clrext -out short.pem \
    -extfile /dev/stdin 2>/dev/null; mv short.pem ca.pem" <<<$'basicConstraints=critical,CA:TRUE\nsubjectKeyIdentifier=hash'
must server_down 2
must on 2 rm "$NODE_FILE"
expect "a CA that is about to expire invites" runs 0 2 join --yes "$(invitation 3)"
expect "and the joiner's renews itself" ctl_said "Renewed this machine's CA"
expect "as does its certificate" test "$(days_left 2)" -ge 824
expect "the timer's command renews the inviter's CA" eval "runs 0 3 tls renew --if-due && ctl_said \"Renewed this machine's CA\""
must shorten_certificate 4 /etc/lockstep/tls
expect "tls status warns on an arbitrator" eval "runs 1 4 tls status && ctl_said 'db4 +on +(19|20) .*expires soon'"
expect "which loads its new certificate while it runs" eval "runs 0 4 tls renew --if-due && ctl_said 'arbitrator uses it for new connections'"
for i in 1 2 3 4; do must power_cut $i; done
for i in 1 2 3; do launch $i; done
must runs 0 4 join
expect "all of them connect with these certificates" healthy 1
expect "and have the data" has_rows 2 1
