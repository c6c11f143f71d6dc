# shellcheck shell=bash
# Where lockstepctl and lockstep-health send a password, and which requests to verify a server they honour. The account
# `clear` asks for mysql_clear_password, so a login as it succeeds exactly if the password itself was sent.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
test_begin
must spaces_make 2
# The client of 11.8 refuses a server without TLS, even on its socket.
client() { mariadb --no-defaults --skip-ssl --user=root --socket="$(node_dir "$1")/sock" --connect-timeout=5 "${@:2}"; }
must openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2 -subj "/CN=$(node_host 1)" \
    -addext "subjectAltName=IP:$(node_host 1)" -keyout "$LS_WORK/key.pem" -out "$LS_WORK/cert.pem" 2>/dev/null
server_owns "$LS_WORK/key.pem"
NODES=2
clear_plugin=$'plugin-maturity=unknown\nplugin-load-add=auth_test_plugin'
NODE_CNF="$clear_plugin
ssl-key=$LS_WORK/key.pem
ssl-cert=$LS_WORK/cert.pem"
must node_prepare 1
NODE_CNF="$clear_plugin
skip-ssl"
must node_prepare 2
must cluster_launch
must sql 1 "CREATE USER clear@'%' IDENTIFIED VIA cleartext_plugin_server USING 'secret'; CREATE USER hashed@'%' IDENTIFIED BY 'secret';
            CREATE USER encrypted@'%' IDENTIFIED BY 'secret' REQUIRE SSL"
must sql 2 "SET SESSION wsrep_sync_wait = 15; SELECT 1 FROM mysql.user LIMIT 0"
with_tls=$(node_host 1):$(node_port 1)
without_tls=$(node_host 2):$(node_port 2)
socket=$(node_dir 1)/sock

# login USER ADDRESS ARG...
login() { in_space 1 "$(ctl_program)" --no-defaults --user="$1" --password=secret status --node "$2" "${@:3}"; }
logs_in() { login "$@" --json | grep -q '"state": "Synced"'; }
# is_refused REGEX USER ADDRESS ARG...
is_refused() { exits_with 3 login "${@:2}" && ctl_said "$1"; }
unverified=--skip-ssl-verify-server-cert
trusted=(--ssl-ca="$LS_WORK/cert.pem" --ssl-verify-server-cert)

expect "the socket gets the password itself" exits_with 0 in_space 1 "$(ctl_program)" --no-defaults -u clear -psecret -S "$socket" \
    status $unverified
expect "but the address that a member announces does not" ctl_said "Some nodes refuse this account"
expect "nor a server without TLS" is_refused "asks for the password itself" clear "$without_tls" $unverified
expect "nor one with an unverified certificate" is_refused "asks for the password itself" clear "$with_tls" $unverified
expect "nor with the default options" is_refused "cannot log in" clear "$with_tls"
expect "nor with a CA, if the server offers no TLS" is_refused "cannot log in" clear "$without_tls" --ssl-ca="$LS_WORK/cert.pem"
expect "a verified server gets it" logs_in clear "$with_tls" "${trusted[@]}"
expect "and any other on request" logs_in clear "$without_tls" $unverified --enable-cleartext-plugin

printf '[client]\nskip-ssl\n' >"$LS_WORK/skip.cnf"
expect "skip-ssl in a file does not cancel a request to verify" exits_with 3 in_space 1 "$(ctl_program)" \
    --defaults-file="$LS_WORK/skip.cnf" -u hashed -psecret status --node "$without_tls" --ssl-verify-server-cert
for line in ssl-verify enable-ssl-verify-server-cert loose_ssl_verify_server_cert=ON; do
    printf '[client]\n%s\n' $line >"$LS_WORK/verify.cnf"
    expect "$line in a file outweighs --skip-ssl" exits_with 3 in_space 1 "$(ctl_program)" --defaults-file="$LS_WORK/verify.cnf" \
        -u app status --node "$without_tls" --skip-ssl
done
expect "so does the request, against the library's variable" eval \
    "MARIADB_TLS_DISABLE_PEER_VERIFICATION=1 is_refused SSL app $with_tls --password= --ssl-verify-server-cert"
fingerprint=$(openssl x509 -in "$LS_WORK/cert.pem" -noout -fingerprint -sha1 | cut -d= -f2)
library=$(pkg-config --modversion libmariadb)
[[ $library = 3.[0-3].* ]] || fingerprint=$(openssl x509 -in "$LS_WORK/cert.pem" -noout -fingerprint -sha256 | cut -d= -f2)
expect "the right fingerprint passes" logs_in clear "$with_tls" --ssl-fp="$fingerprint"
printf '[client]\nssl-fp=%s\n' "${fingerprint//[0-9A-F]/0}" >"$LS_WORK/fp.cnf"
expect "a wrong one in an option file fails" exits_with 3 in_space 1 "$(ctl_program)" --defaults-file="$LS_WORK/fp.cnf" \
    -u hashed -psecret status --node "$with_tls"
expect "so does a server without TLS" is_refused SSL hashed "$without_tls" --ssl-fp="$fingerprint" --skip-ssl
if [[ $library = 3.[0-3].* ]]; then
    expect "this library does not verify by default" logs_in hashed "$without_tls"
else
    expect "this library verifies by default" is_refused skip-ssl-verify-server-cert hashed "$without_tls"
fi
expect "a server that can prove itself needs no option" logs_in hashed "$with_tls"
expect "and verification can be declined" logs_in hashed "$without_tls" $unverified
expect "an account with REQUIRE SSL logs in by the socket" logs_in encrypted "$socket"

# health_says CODE ARG...
health_says() {
    local code
    (LS_IN_SPACE=${LS_SPACE[1]} as_server setsid "$LS_WORK/health" --port "$(node_health_port 1)" --agent-port 0 --timeout 10 \
        --disabled-file "$LS_WORK/disabled" --password-file "$LS_WORK/password" "${@:2}" 9>&- >"$LS_WORK/health.log" 2>&1) &
    LS_PID[health1]=$!
    disown $!
    wait_until 30 health_answers 1
    code=$(health_code 1 /)
    health_get 1 / >"$LS_WORK/body"
    health_stop 1
    values_are '=' "$1" "$code" || { cat "$LS_WORK/body" && false; }
}
must cp "$HEALTH" "$LS_WORK/health"
echo secret >"$LS_WORK/password"
expect "lockstep-health logs in as that account too" health_says 200 --user encrypted --socket "$socket"
expect "also over TCP" health_says 200 --user encrypted --host "$with_tls"
expect "it gives the socket the password itself" health_says 200 --user clear --socket "$socket"
expect "but no TCP address" health_says 503 --user clear --host "$without_tls" --skip-tls
expect "and its log says why" grep -q "asks for the password itself" "$LS_WORK/health.log"
expect "while the public answer hides the server's words" grep -qF "(hidden)" "$LS_WORK/body"
must sql 1 "SET GLOBAL require_secure_transport = ON"
expect "require_secure_transport leaves a node up" health_says 200 --user hashed --host "$with_tls"
expect "also by the socket" health_says 200 --user hashed --socket "$socket"
expect "where lockstepctl logs in too" logs_in hashed "$socket"
