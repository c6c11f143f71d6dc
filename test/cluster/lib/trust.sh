# shellcheck shell=bash
# Checks on the CAs of hosts that init and join have set up. The caller has sourced ctl.sh and setup.sh.

NODE_TLS=/etc/mysql/lockstep-tls

healthy() { eventually runs 0 "$1" status; }
admin_password() { on "$1" sed -n 's/.*password:\([^ ]*\) .*/\1/p' /var/lib/mysql/mysql/lockstep_admin_login.frm | head -n 1; }
# logs_in FROM TO PASSWORD
logs_in() { on "$1" mariadb --no-defaults -h "${LS_HOST[$2]}" -u lockstep_admin "-p$3" -e "DO 1" 2>/dev/null; }
# login_is_denied FROM TO PASSWORD: the server has answered, and has refused the account.
login_is_denied() {
    [ -n "$3" ] && exits_with 1 on "$1" mariadb --no-defaults -h "${LS_HOST[$2]}" -u lockstep_admin "-p$3" -e "DO 1" && ctl_said "ERROR 1045"
}
days_left() { on "$1" lockstepctl tls status --json --dir "${2:-$NODE_TLS}" | python3 -c 'import json, sys; print(json.load(sys.stdin)["certificates"][0]["days_left"])'; }

# keep_ca I NAME: a new key, with a certificate from a copy of that host's CA, in /root/NAME. A backup of the host would allow it.
keep_ca() {
    on "$1" sh -ec "cd /root; cp -r /etc/lockstep/ca $2.ca; lockstepctl tls issue --dir $2.ca guest >/dev/null; mv $2.ca/guest $2
        cat /etc/lockstep/ca/ca.pem >>$2/cert.pem"
}

# as_guest I NAME PEER: prints what an arbitrator with that certificate logs, until it is a member or refused. It trusts the peer's CA.
as_guest() {
    on "$3" cat /etc/lockstep/ca/ca.pem | on "$1" sh -c "cat >/root/$2/ca.pem"
    on "$1" bash -c "cd /root/$2; rm -rf work; mkdir work; : >log
        garbd -a gcomm://${LS_HOST[$3]}:4567 -g production -n guest -w work -l log -o \"base_port=4700;pc.weight=0;socket.ssl_key=\$PWD/key.pem;\
socket.ssl_cert=\$PWD/cert.pem;socket.ssl_ca=\$PWD/ca.pem\" 2>/dev/null &
        for ((i = 0; i < 600; i++)); do ! grep -qE 'has revoked|has not signed|New COMPONENT: primary = yes' log || break; sleep 0.1; done
        kill \$!; wait; cat log"
}
guest_is_refused() { exits_with 0 as_guest "$@" && ctl_said "has revoked this node|has not signed" && ! grep -q "primary = yes" "$LS_WORK/ctl.out"; }
guest_is_admitted() {
    exits_with 0 as_guest "$@" && ctl_said "New COMPONENT: primary = yes" || return 1
    on "$3" lockstepctl remove --yes --keep-login guest >/dev/null 2>&1 || [ $? = 2 ]
}

# shorten_certificate I FOLDER: as if time had passed, it has 20 days left.
shorten_certificate() {
    on "$1" sh -ec "cd /root; cp -r /etc/lockstep/ca short; mkdir short/db$1; cp $2/*.pem short/db$1
        lockstepctl tls issue --dir short --renew --days 20 db$1 >/dev/null; cat short/db$1/cert.pem short/ca.pem >$2/cert.pem; rm -r short"
}
