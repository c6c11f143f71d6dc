# mariadb-secure-installation and mariadb-upgrade leave the nodes equal, and repair changes no account by majority.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
test_begin
must with_plugin
must cluster_start 3
on() { sql "$1" "SET wsrep_sync_wait = 15; $2"; }
all() { for i in 1 2 3; do on $i "$1"; done | xargs; }

must sql 1 "CREATE USER root@remote$IDENTIFIED"
remote() { all "SELECT COUNT(*) FROM mysql.global_priv WHERE host = 'remote'"; }
printf '%s\n' "${MYSQL_PWD:-}" n n n y n y | (cd "$LS_WORK" && mariadb-secure-installation --socket="$(node_dir 1)/sock") >"$LS_WORK/secure" 2>&1
if [ "${PATCHES:-}" = no ]; then
    expect "mariadb-secure-installation is told to use DROP USER" grep -q "ERROR 1180 .*DROP USER" "$LS_WORK/secure"
    expect_same "  and has changed no node" "1 1 1" "$(remote)"
else
    expect_same "mariadb-secure-installation removes the account on all nodes" "0 0 0" "$(remote)"
    must sql 1 "CREATE USER root@remote$IDENTIFIED"
fi
must sql 1 "SET wsrep_on = OFF; DROP USER root@remote"
expect "repair puts no account back by majority" eval 'ctl_exits 4 1 repair --yes && ctl_said "could restore an account.*with it as --from"'
expect_same "  so the node stays secured" "0 1 1" "$(remote)"
expect "with --from it secures the others" ctl_exits 0 1 repair mysql.global_priv --from node1 --yes --save="$LS_WORK/second.sql"
expect_same "  as advised" "0 0 0" "$(remote)"
expect "mariadb-upgrade works" eval "mariadb-upgrade --no-defaults --user=root --socket='$(node_dir 3)/sock' --force --upgrade-system-tables >/dev/null"
