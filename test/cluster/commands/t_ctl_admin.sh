# shellcheck shell=bash
# As root on a node, lockstepctl needs no options: the nodes have only Debian's accounts until admin-login runs on one.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/admin.sh"
test_begin
must with_plugin
must debian_cluster
no_account_works() { root_exits 0 1 status --json && ctl_json 'j["healthy"] and "admin-login" in str(j)'; }
expect "without the login, a cluster that refuses TCP is healthy" eventually no_account_works
log_mark 2
expect "--watch runs" exits_with 130 in_space 1 timeout --preserve-status -s INT 3 env HOME="$LS_WORK/home1" \
    "$(ctl_program)" status --watch --interval=100ms
expect "and does not try a refused login again" test "$(tail -n +$((LS_MARK[2] + 1)) "$(node_log 2)" | wc -l)" -le 1
expect "verify lacks a node" root_exits 3 1 verify
expect "and says what to do" ctl_said "cannot log in at .*admin-login"

must sql 1 "CREATE USER reader@localhost IDENTIFIED BY 'r'; GRANT SELECT, SHOW VIEW ON *.* TO reader@localhost"
home_file 1 "[client]" user=verify password=wrong
expect "a wrong account in ~/.my.cnf does not break status" root_exits 0 1 status
expect "one on the command line is the only one tried" root_exits 3 1 status --user=verify
home_file 1

expect "--dry-run" root_exits 0 1 admin-login --dry-run
for hosts in "" "$LS_NET.0/24" "$LS_NET.1,$LS_NET.2" "$LS_NET.% " "$LS_NET.*"; do
    expect "--from '$hosts' is refused" root_exits 2 1 admin-login --from "$hosts"
done
expect "a netmask is not" root_exits 0 1 admin-login --dry-run --from "$LS_NET.0/255.255.255.0"
must cp "$LS_WORK/home1/.my.cnf" "$LS_WORK/own.cnf"
expect "--file refuses an option file of the user's" root_exits 4 1 admin-login --file "$LS_WORK/own.cnf"
expect "and leaves it as it is" cmp "$LS_WORK/home1/.my.cnf" "$LS_WORK/own.cnf"
expect_same "none of these creates an account" 0 "$(sql 1 "SELECT COUNT(*) FROM mysql.user WHERE User = 'lockstep_admin'")"
login_spreads
secret=$(admin_password)
expect "an account that reads everything sees the view" sees_in_dump lockstep_admin_login
expect "but not the password" eval "! sees_in_dump '$secret'"
expect "nor is it in an error log" eval "! grep -qF -- '$secret' $LS_WORK/n?/error.log"
expect "a repetition" root_exits 0 2 admin-login --file "$LS_WORK/admin.cnf"
expect_same "keeps the password" "$secret" "$(admin_password)"

home_file 2 "[client]" user=reader password=r
must sql 1 "CREATE DATABASE t; CREATE TABLE t.a (k INT PRIMARY KEY, v INT); INSERT INTO t.a VALUES (1, 1), (2, 2)"
expect "conflicts, beside a weak account in ~/.my.cnf" root_exits 0 2 conflicts
expect "doctor reaches every node" eval "root_exits 1 2 doctor --json && ctl_json '\"log in\" not in str(j) and len(j[\"nodes\"]) == 3'"
expect "so does tls status" eval "root_exits 1 2 tls status --json && ctl_json '[n[\"tls\"] for n in j[\"nodes\"]] == [\"off\"] * 3'"
expect "alter" root_exits 0 2 alter t.a "MODIFY v BIGINT" --yes
must sql 2 "DELETE FROM t.a WHERE k = 1"
expect "undo" root_exits 0 2 undo "$(status 2 wsrep_last_committed)" --yes
expect "drain" root_exits 0 2 drain --timeout=0
expect "undrain" root_exits 0 2 undrain
expect "backup" root_exits 0 2 backup "$LS_WORK/backups"
home_file 2

# from_page PAGE NAME: runs the page's statements for this account.
from_page() { grep -E "^ *(CREATE USER|GRANT) .*$2@" "$LS_ROOT/docs/operating/$1" | sed "s/10\.0\.0/$LS_NET/g" | client 1; }
must from_page verify.md verify
must from_page ../reference/security.md admin
must sql 2 "SET SESSION wsrep_sync_wait = 15; SELECT 1 FROM t.a LIMIT 0"
must sql 3 "SET SESSION wsrep_sync_wait = 15; SELECT 1 FROM t.a LIMIT 0"
expect "the account of verify.md works" root_exits 0 2 verify --user=verify --password=secret
for command in verify conflicts "migrate check" "drain --timeout=0" undrain "backup $LS_WORK/more"; do
    # shellcheck disable=SC2086 # several words
    expect "that of security.md works for $command" root_exits 0 2 $command --user=admin --password=secret
done
expect "and for alter" root_exits 0 2 alter t.a "MODIFY v INT" --yes --user=admin --password=secret

expect "a new password, for the nodes' network only" root_exits 0 3 admin-login --rotate --from "$LS_NET.%" --connect-timeout=30
expect_same "leaves that account, and one for the socket" "$LS_NET.%,localhost" "$(sql 3 "SELECT GROUP_CONCAT(Host ORDER BY Host) FROM mysql.user WHERE User = 'lockstep_admin'")"
expect "another node follows" root_exits 0 1 verify
expect "the old password is refused" exits_with 3 in_space 1 "$(ctl_program)" --defaults-file="$LS_WORK/admin.cnf" \
    status --node "$(node_host 2)"
must node_stop 3
expect "a node whose server is down still reaches the others" root_exits 0 3 verify --node "$(node_host 1)" --node "$(node_host 2)"

must sql 1 "DROP VIEW mysql.lockstep_admin_login"
expect "an account whose password is not stored is left alone" root_exits 4 1 admin-login
must sql 1 "CREATE VIEW mysql.lockstep_admin_login AS SELECT 1"
expect "until --rotate, also after the restore of a dump" root_exits 1 1 admin-login --rotate --connect-timeout=30
expect "which does not count the stopped node as done" eval "ctl_said 'node3: is missing' && ctl_said 'works on 2 of 3 nodes'"
