# shellcheck shell=bash
# How lockstepctl finds a server and logs in: option files, passwords, protocols, and a server that hangs.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
test_begin
NODES=1
must openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2 -subj /CN=127.0.0.1 \
    -addext subjectAltName=IP:127.0.0.1 -keyout "$LS_WORK/key.pem" -out "$LS_WORK/cert.pem" 2>/dev/null
server_owns "$LS_WORK/key.pem"
NODE_CNF="ssl-key=$LS_WORK/key.pem
ssl-cert=$LS_WORK/cert.pem"
must node_prepare 1
socket=$(node_dir 1)/sock
program=$(ctl_program)
# times_out REGEX ARG...: a short wait ends with this reason.
times_out() { ctl_exits 1 1 wait --timeout=500ms "${@:2}" && ctl_said "Timed out.*$1"; }

expect "a wait for a stopped server names the socket" eventually times_out "cannot connect to $socket"
node_launch 1 --wsrep-new-cluster
expect "a wait lasts through the start" ctl_exits 0 1 wait --synced --timeout=120 --json
expect "and names the node" ctl_json 'j["node"] == "node1" and j["synced"]'
expect "a wait for more members counts them" eventually times_out "1 of 2 members" --members 2 --timeout=3

password='p#"ä \w'
must sql 1 "SET NAMES utf8mb4; CREATE USER admin@'%' IDENTIFIED BY 'p#\"ä \\\\w'"
mkdir "$LS_WORK/conf.d"
printf '\xef\xbb\xbf# mine\r\n[Client]\r\nuser = nobody\r\n socket = %s # here\r\nno_such = 1\r\n!includedir %s\r\n' \
    "$socket" "$LS_WORK/conf.d" >"$LS_WORK/client.cnf"
printf '[lockstepctl]\nloose_user=admin\npassword = '"'%s'"'\n[mysqld]\nuser=mysql\n' "$password" >"$LS_WORK/conf.d/a.cnf"
expect "option files with BOM, CRLF, comments and includes" exits_with 0 "$program" --defaults-file="$LS_WORK/client.cnf" wait
expect "an option file from a pipe" exits_with 0 "$program" wait --defaults-file=<(cat "$LS_WORK/client.cnf")
expect "the command line overrides them" exits_with 3 "$program" --defaults-file="$LS_WORK/client.cnf" wait -pwrong --json
expect "a wrong password is one line" ctl_said "Access denied for user 'admin'.*Check --user and --password"
expect_same "and no more" 1 "$(wc -l <"$LS_WORK/ctl.err")"
expect "and JSON too" ctl_json '"Access denied" in j["error"]'
expect "a password from standard input" exits_with 0 "$program" --no-defaults -S "$socket" -u admin -p wait <<<"$password"
expect "a port chooses TCP" exits_with 0 "$program" --no-defaults -P "$(node_port 1)" -uadmin --password="$password" wait
expect "so does --node" ctl_exits 0 1 wait --node "127.0.0.1:$(node_port 1)"
must sql 1 "CREATE USER secure@'%' REQUIRE SSL"
secure=(--node "127.0.0.1:$(node_port 1)" --user=secure)
expect "TLS is used if the server offers it" ctl_exits 0 1 wait "${secure[@]}"
expect "but not with --skip-ssl" ctl_exits 3 1 wait "${secure[@]}" --skip-ssl
expect "an unknown CA fails verification" eventually times_out "SSL.*--ssl" "${secure[@]}" --ssl-verify-server-cert --timeout=5
expect "a known one passes" ctl_exits 0 1 wait "${secure[@]}" --ssl-verify-server-cert --ssl-ca="$LS_WORK/cert.pem" --timeout=60

must kill -STOP "$(node_pid 1)"
expect "a hung server ends a wait at its time-out" ctl_exits 1 1 wait --timeout=1
expect "as no answer" ctl_said "no answer from $socket within 1 s"
expect "Ctrl-C ends an endless wait" exits_with 130 \
    timeout --preserve-status -s INT 1 "$program" --no-defaults -S "$socket" --connect-timeout=1h wait
must kill -CONT "$(node_pid 1)"
