#!/bin/bash
# How lockstep-health logs in: with a client library that insists on TLS, as Connector/C 3.4 does, and with password and
# configuration files as people save them. The node also bootstraps with options in Galera's spellings.
# CLIENT_LIBRARY names a real libmariadb.so.3 of 3.4 to use in place of the installed one with tls_by_default.c. It must be
# built with DEFAULT_SSL_VERIFY_SERVER_CERT, which is upstream's default and which some distributions turn off.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
# shellcheck source=test/cluster/certs.sh
. "$LS_ROOT/test/cluster/certs.sh"
preload=${CLIENT_LIBRARY:-$LS_WORK/tls_by_default.so}
[ -n "${CLIENT_LIBRARY:-}" ] || must gcc -shared -fPIC -o "$preload" "$LS_ROOT/test/cluster/monitoring/tls_by_default.c" -lmariadb

# answers CODE ARG...: a daemon with these arguments answers CODE; its body is kept in $LS_WORK/body.
answers() {
    local want=$1 code
    shift
    (as_server env LD_PRELOAD="$(tool_preload "$preload")" setsid "$LS_WORK/health" --port "$(node_health_port 1)" --agent-port 0 --listen 127.0.0.1 \
        --timeout 5 --disabled-file "$LS_WORK/disabled" "$@" 9>&- >"$LS_WORK/health.log" 2>&1) &
    LS_PID[health1]=$!
    disown $!
    wait_until 10 health_answers 1
    code=$(health_code 1 /)
    health_get 1 / >"$LS_WORK/body"
    health_stop 1
    [ "$code" = "$want" ] || say "    $code: $(cat "$LS_WORK/body" "$LS_WORK/health.log")"
    [ "$code" = "$want" ]
}
# with_password CODE USER CONTENT
with_password() {
    printf '%b' "$3" >"$LS_WORK/password"
    answers "$1" "${by_socket[@]}" --user "$2" --password-file "$LS_WORK/password"
}

# The client of 11.8 refuses a server without TLS, even on its socket.
client() { mariadb --no-defaults --skip-ssl --user=root --socket="$(node_dir "$1")/sock" --connect-timeout=5 "${@:2}"; }

NODES=1
NODE_OPTIONS="gcache.recover=Y;evs.inactive_timeout=P30S;gcs.fc_limit=0x10;pc.wait_prim_timeout=PT0S"
NODE_CNF=skip-ssl
must cluster_start 1
must cp "$HEALTH" "$LS_WORK/health"
by_socket=(--socket "$(node_dir 1)/sock")
by_loopback=(--host "127.0.0.1:$(node_port 1)")
must sql 1 "CREATE USER plain@localhost IDENTIFIED BY 'secret'; CREATE USER padded@localhost IDENTIFIED BY 'secret ';
            CREATE USER encrypted@'%' REQUIRE SSL"

expect "a server without TLS is up, by socket" answers 200 "${by_socket[@]}" --user app
expect "and by loopback" answers 200 "${by_loopback[@]}" --user app

expect "a password behind a byte-order mark" with_password 200 plain '\xef\xbb\xbfsecret\r\n'
expect "a blank behind the password" with_password 200 plain 'secret \n'
expect "which the log points out" grep -q "has blanks, blank lines or quotes around it" "$LS_WORK/health.log"
expect "a password that really ends with a blank" with_password 200 padded 'secret \n'
expect "a wrong password is refused" with_password 503 plain 'wrong \n'
expect "with the reason" grep -q "Access denied" "$LS_WORK/body"
expect "a file in UTF-16 is refused" with_password 503 plain '\xff\xfes\x00e\x00'
expect "with the reason" grep -q "UTF-16" "$LS_WORK/body"

printf '\xef\xbb\xbf# health\r\nuser = nobody\r\nUser = "app"\r\navailable_when_read_only\r\n' >"$LS_WORK/health.conf"
must sql 1 "SET GLOBAL read_only=ON"
expect "a configuration file from Windows" answers 200 "${by_socket[@]}" --config "$LS_WORK/health.conf"
expect "whose repeated line is pointed out" grep -q "Line 3 .* 'user' again and overrides line 2" "$LS_WORK/health.log"

authority ca
must certificate expired ca 20200101 20200102
certs_done
must node_stop 1
NODE_CNF=$(printf 'ssl-cert=%s\nssl-key=%s\n' "$CERTS/expired.pem" "$CERTS/expired.key")
node_configure 1
must cluster_launch
expect "a server with an expired certificate is up, by socket" answers 200 "${by_socket[@]}" --user app
expect "and by loopback, for an account that requires TLS" answers 200 "${by_loopback[@]}" --user encrypted
expect "which skip-tls does not use" answers 503 "${by_loopback[@]}" --user encrypted --skip-tls
