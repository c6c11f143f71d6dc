# shellcheck shell=bash disable=SC2016 # for eval
# With TLS between the nodes that was set up by hand, no tool sends a key, a row or a password in clear text. If a server offers no
# TLS, the scrub leaves it out, and other commands warn. Packets are captured in node1's namespace.
# shellcheck source=test/cluster/lib/doctor.sh
. "$(dirname "$0")/lib/doctor.sh"
. "$(dirname "$0")/lib/scrub.sh"
profile_without tls "the servers must have no certificate in their option files"
test_begin
. "$(dirname "$0")/lib/sst.sh"
must with_plugin
must tls_nodes 2
must cluster_launch
must sql 1 "CREATE DATABASE shop; USE shop; CREATE TABLE orders (k VARCHAR(40) PRIMARY KEY, v VARCHAR(40));
    INSERT INTO orders SELECT CONCAT('marker-key-', seq), 'marker-row' FROM seq_1_to_5000"
consult() { examine 1; }

setsid nsenter "--net=/run/netns/${LS_SPACE[1]}" python3 "$LS_ROOT/test/cluster/security/capture.py" "$LS_WORK/packets" 9>&- &
LS_PID[capture]=$!
disown $!
must wait_until 30 test -e "$LS_WORK/packets"
# captured: prints the markers in the packets since the last call. The admin login's password begins with abcdABCD.
captured() {
    local end=end-$RANDOM-$RANDOM
    in_space 2 bash -c "echo $end >/dev/udp/${LS_HOST[1]}/9" && wait_until 30 grep -qa "$end" "$LS_WORK/packets" || return 1
    grep -qa mysql_native_password "$LS_WORK/packets" || return 1 # a server's greeting
    grep -aioE "marker-|$(printf marker- | od -An -tx1 | tr -d ' ')|abcdABCD" "$LS_WORK/packets" | sort -u
    : >"$LS_WORK/packets"
}
is_quiet() { ! grep "clear text" "$LS_WORK/ctl.err"; }
scrubs() { ctl_exits "$1" 1 scrub --once --duty=100 --max-pause=30s --connect-timeout=60s "${@:2}"; }
give_certificate() { configure "$1" "ssl-cert=$CERTS/node.pem" "ssl-key=$CERTS/node.key" && restart_node "$1"; }

if [ "$(sql 1 "SELECT @@version LIKE '10.%'")" = 1 ] && [ "${PATCHES:-}" = no ]; then
    say "  a node without patches cannot give its server the certificate"
    follow sql-encryption "" "Set ssl_cert and ssl_key in the option file" eval 'give_certificate 1 && give_certificate 2'
fi

say "  the tools by default"
expect "the scrub proves the nodes equal" scrubs 0
expect_silent "  and sends no key in clear text" captured
must alone 2 "UPDATE shop.orders SET v = 'marker-other' WHERE k = 'marker-key-7'"
expect "verify finds a row" ctl_exits 1 1 verify --max-pause=30s --connect-timeout=60s
expect "  by its key" ctl_said marker-key-7
expect "  without a warning" is_quiet
expect "repair mends it" repairs 0 --from node1 shop.orders
expect "alter copies the table" ctl_exits 0 1 alter shop.orders "ADD COLUMN w INT" --method copy --yes
expect "a command reads rows on another node" ctl_exits 0 1 --node "${LS_HOST[2]}" --node "${LS_HOST[1]}" verify --max-pause=30s
expect "doctor has no such finding" eval 'consult && no_finding sql-encryption'
expect_silent "none of them has sent a key or a row in clear text" captured
must sql 2 "FLUSH SSL"
expect "the server keeps its TLS after FLUSH SSL" eval 'scrubs 0 && is_silent captured'
expect "--skip-ssl shows that the capture would find them" eval 'scrubs 0 --skip-ssl && is_quiet && [ -n "$(captured)" ]'

say "  a server with skip-ssl"
configure 2 skip-ssl
must restart_node 2
expect_same "it offers no TLS" DISABLED "$(sql 2 "SELECT @@have_ssl")"
expect "the scrub does not compare it" scrubs 3
expect "  and says why" ctl_said "node2 is not compared: it uses TLS for replication, but its server offers none"
expect_silent "  and sends no key" captured
expect "it does with --skip-ssl, as it advises" scrubs 0 --skip-ssl
expect "verify works" ctl_exits 0 1 verify --max-pause=30s --connect-timeout=60s
expect "  and warns" ctl_said "node2 uses TLS for replication, .* in clear text"
must captured >/dev/null
advised sql-encryption "" "remove any skip-ssl, and restart"
sed -i /^skip-ssl/d "$(node_dir 2)/my.cnf"
must give_certificate 2
cured
expect "the scrub is encrypted again" eval 'scrubs 0 && is_silent captured'
