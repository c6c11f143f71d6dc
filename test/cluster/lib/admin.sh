# shellcheck shell=bash
# For the tests of the admin login: nodes with Debian's accounts, and lockstepctl without options. Source it after lib.sh.
. "$LS_ROOT/test/cluster/lib/ctl.sh"
# shellcheck disable=SC2034 # read by server.sh
LS_OWN_PORTS=yes

# home_file I [LINE...]: root's ~/.my.cnf on node I, which also stands in for the node's /etc/mysql.
home_file() {
    mkdir -p "$LS_WORK/home$1"
    printf '%s\n' "!include $(node_dir "$1")/my.cnf" "[client]" "socket=$(node_dir "$1")/sock" "${@:2}" >"$LS_WORK/home$1/.my.cnf"
}

# root_exits CODE I ARG...
root_exits() { exits_with "$1" in_space "$2" env HOME="$LS_WORK/home$2" "$(ctl_program)" "${@:3}" </dev/null; }

# Nodes 1 and 2 run; node 3 is prepared. No account may log in over TCP.
debian_cluster() {
    local i accounts
    spaces_make 3 || return 1
    NODE_CNF+=$'\nwsrep-sst-auth=mysql:'
    cluster_prepare 2 && node_prepare 3 && node_start 1 --wsrep-new-cluster || return 1
    accounts=$(sql 1 "SELECT GROUP_CONCAT(QUOTE(User), '@', QUOTE(Host)) FROM mysql.global_priv WHERE Host <> 'localhost' OR User = ''")
    sql 1 "DROP USER $accounts; ALTER USER root@localhost IDENTIFIED VIA unix_socket;
           CREATE OR REPLACE USER mysql@localhost IDENTIFIED VIA unix_socket; GRANT ALL ON *.* TO mysql@localhost" || return 1
    for i in 1 2 3; do home_file $i; done
    node_start 2
}

admin_password() { sed -n 's/^password = //p' "$LS_WORK/admin.cnf"; }

# sees_in_dump TEXT: the account `reader` finds it in the system tables or in what describes the views.
sees_in_dump() {
    client 1 --user=reader --password=r -e "SHOW CREATE VIEW mysql.lockstep_admin_login; SELECT * FROM mysql.lockstep_admin_login;
        SELECT * FROM information_schema.VIEWS; SELECT * FROM information_schema.TABLES; SELECT * FROM mysql.global_priv;
        SELECT * FROM information_schema.GLOBAL_STATUS" |
        grep -F -- "$1" >/dev/null
}

login_spreads() {
    expect "admin-login on one node" root_exits 0 1 admin-login --file "$LS_WORK/admin.cnf" --connect-timeout=30
    expect "has tried both" ctl_said "works on 2 of 2 nodes"
    expect_same "its file is root's alone" "600 root" "$(stat -c '%a %U' "$LS_WORK/admin.cnf")"
    expect "and serves another machine" exits_with 0 in_space 3 "$(ctl_program)" --defaults-file="$LS_WORK/admin.cnf" \
        verify --host "$(node_host 1)"
    must node_start 3
    log_mark 1 2 3
    expect "verify needs no options on the other node" root_exits 0 2 verify
    expect "nor on one that has joined since" root_exits 0 3 verify
    expect "which compares all three" ctl_said "on 3 nodes"
    expect "no login was refused" eval "! log_adds 1 'Access denied' && ! log_adds 2 'Access denied' && ! log_adds 3 'Access denied'"
    expect "migrate check reaches all nodes" root_exits 0 3 migrate check
}
