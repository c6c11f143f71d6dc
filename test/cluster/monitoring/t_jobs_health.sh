# Every node has a problem while one could not serve an SST, or while its scrub or its backups cannot log in. The trials are not
# repeated in a way that fills the log or blocks an account. Different tokens are a note, and `admin-login --from` warns first.
# shellcheck shell=bash disable=SC2016 # for sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/admin.sh"
profile_without password "the nodes have Debian's accounts"
profile_without mariabackup "the account for SST is Debian's"
test_begin
must with_plugin
NODE_CNF+=$'\nloose-lockstep-health-port=9200\nmax-password-errors=3'
must debian_cluster
for i in 1 2; do
    printf '[mysqld]\nloose-lockstep-health-token-file=%s\n' "$LS_WORK/token$i" >>"$(node_dir $i)/my.cnf"
    echo "the-same-token-on-all-nodes" >"$LS_WORK/token$i"
    must node_stop $i
    must node_start $i
done
must sql 1 "CREATE USER watcher@localhost; GRANT ALL ON *.* TO watcher@localhost"
must root_exits 0 1 admin-login --connect-timeout=30

service_start() {
    in_space "$1" setsid sh -c 'echo $$ >"$0"; exec "$@"' "$LS_WORK/scrub$1.pid" env HOME="$LS_WORK/home$1" "$(ctl_program)" scrub \
        </dev/null >>"$LS_WORK/scrub$1.log" 2>&1 9>&- &
    disown $!
    wait_until 30 test -s "$LS_WORK/scrub$1.pid" && LS_PID[scrub$1]=$(<"$LS_WORK/scrub$1.pid") && rm "$LS_WORK/scrub$1.pid"
}
service_stop() { kill "${LS_PID[scrub$1]}" && wait_until 60 eval "! pid_alive ${LS_PID[scrub$1]}" && unset "LS_PID[scrub$1]"; }
# alerts EXPRESSION: over the (code, node) of the warnings and errors (a) of node2's health endpoint, from which the alerts come.
alerts() {
    exits_with 0 in_space 2 curl -s -H "Authorization: Bearer $(<"$LS_WORK/token2")" "http://$(node_host 2):9200/health" &&
        python3 -c 'import json, sys; p = json.load(open(sys.argv[1]))["problems"]; json.dump({"problems": p}, open(sys.argv[1], "w"))' "$LS_WORK/ctl.out" &&
        ctl_json "(lambda a: $1)({(p['code'], p.get('node')) for p in j['problems'] if p['level'] != 'note'})"
}
refusals() { tail -n +$((LS_MARK[$1] + 1)) "$(node_log "$1")" | grep -c "Access denied"; }
as_watcher() { client 1 --user=watcher -e "$1"; }
sst_auth() { sed -i "s/^wsrep-sst-auth=.*/wsrep-sst-auth=$1/" "$(node_dir 1)/my.cnf" && sql 1 "SET GLOBAL wsrep_sst_auth = '$1'"; }

say "  the account for SST"
for i in 1 2; do must sql $i "SET GLOBAL wsrep_sst_method = 'mariabackup'"; done
log_mark 1 2
expect "a default cluster is healthy" eventually root_exits 0 1 status
must cp "$(node_dir 1)/my.cnf" "$LS_WORK/right.cnf"
printf '[mariabackup]\nloose-unheard-of=1\n' >>"$(node_dir 1)/my.cnf"
expect "also with a loose option that mariadb-backup lacks" root_exits 0 1 --defaults-file="$LS_WORK/home1/.my.cnf" status
echo pasword=secret >>"$(node_dir 1)/my.cnf"
expect "but not with one that it rejects" root_exits 1 1 --defaults-file="$LS_WORK/home1/.my.cnf" status
expect "which is named without its value" eval "ctl_said \"rejects the option 'pasword'\" && ! ctl_said secret"
must cp "$LS_WORK/right.cnf" "$(node_dir 1)/my.cnf"
must sql 1 "RENAME USER mysql@localhost TO former@localhost"
expect "without the account, status fails without any service" root_exits 1 1 status
expect "and says why" ctl_said "node1.*could not serve an SST.*Access denied for user 'mysql'"
must service_start 1
must service_start 2
expect "the services report both nodes" eventually alerts "a == {('sst', 'node1'), ('sst', 'node2')}"
must sql 1 "RENAME USER former@localhost TO mysql@localhost; REVOKE RELOAD ON *.* FROM mysql@localhost"
expect "a privilege is missed" eventually alerts "'mysql lacks RELOAD' in str(j['problems'])"
must sql 1 "GRANT RELOAD ON *.* TO mysql@localhost"
expect "with it, all is well" eventually alerts "not a"
must sql 1 "CREATE USER sst@localhost IDENTIFIED BY 'right'; GRANT RELOAD, PROCESS, LOCK TABLES, BINLOG MONITOR ON *.* TO sst@localhost"
log_mark 1
must sst_auth sst:wrong
expect "a wrong password counts for its node" eventually alerts "a == {('sst', 'node1')}"
for _ in 1 2 3 4; do expect "status shows it" root_exits 1 1 status; done

say "  tokens"
expect "equal ones are no news" alerts "'token' not in [p['code'] for p in j['problems']]"
expect "a new one comes with a warning" eval "root_exits 0 1 page --new-token && ctl_said 'other nodes keep their token'"
expect "and is noted" eventually alerts "('token', 'note') in [(p['code'], p['level']) for p in j['problems']]"
must cp "$LS_WORK/token1" "$LS_WORK/token2"
expect "until all have it" eventually alerts "'token' not in [p['code'] for p in j['problems']]"
expect_same "meanwhile the wrong password was tried once" 1 "$(refusals 1)"
must sst_auth sst:right
expect "so the right one is not blocked" eventually alerts "not a"

say "  the scrub's login on another node"
expect "--from without node1 is refused" root_exits 4 1 admin-login --from "$(node_host 2)"
expect "with the reason" ctl_said "leaves out $(node_host 1), the address of node1"
expect "so is a netmask that leaves it out" root_exits 4 1 admin-login --from "$(node_host 2)/255.255.255.255"
expect "--yes applies it" root_exits 1 1 admin-login --from "$(node_host 2)" --yes --connect-timeout=3
expect "node1's scrub reports that" eventually alerts "('scrub', 'node1') in a and ('scrub', 'node2') not in a"
expect "--from with all nodes asks nothing" root_exits 0 1 admin-login --from "$LS_NET.%" --connect-timeout=30
expect "and cures it" eventually alerts "not a"
must sql 1 "ALTER USER lockstep_admin@'$LS_NET.%' REQUIRE X509 ACCOUNT LOCK"
expect "admin-login fails for an account that is locked and requires a certificate" root_exits 1 1 admin-login --connect-timeout=3
for cure in "REQUIRE NONE" "ACCOUNT UNLOCK"; do
    expect "and names $cure" ctl_said "ALTER USER lockstep_admin@'$LS_NET.%' $cure"
    must sql 1 "ALTER USER lockstep_admin@'$LS_NET.%' $cure"
done
expect "which works" root_exits 0 1 admin-login --connect-timeout=30

say "  no login at all"
must service_stop 1
must service_stop 2
must as_watcher "ALTER USER root@localhost ACCOUNT LOCK; DROP USER lockstep_admin@localhost"
log_mark 1
must service_start 1
expect "a scrub that never logs in is a problem" eventually alerts "a == {('scrub', 'node1')}"
expect "it waits between its attempts" test "$(refusals 1)" -le 16
home_file 1 "[lockstepctl]" "archive-dir=$LS_WORK/backups"
expect "the backups fail" root_exits 3 1 backup run
expect "and are one too" eventually alerts "('backup', 'node1') in a"
must service_stop 1
must as_watcher "ALTER USER root@localhost ACCOUNT UNLOCK"
root_exits 3 1 backup run # there is no such archive
expect "both end with their cause" eventually alerts "('scrub', 'node1') not in a and ('backup', 'node1') not in a"
