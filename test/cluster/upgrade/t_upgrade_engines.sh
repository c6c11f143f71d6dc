# A cluster of format 9 takes writes outside InnoDB until its format is raised, and upgrade-format has the operator decide on those tables first.
# Afterwards mariadb-secure-installation and mariadb-upgrade leave the nodes equal, and repair changes no account by majority.
# shellcheck shell=bash source=test/cluster/transparent.sh
. "$(dirname "$0")/transparent.sh"
node_options cluster.format=9
test_begin
must with_plugin
must cluster_prepare 3
on() { sql "$1" "SET wsrep_sync_wait = 15; $2"; }
all() { for i in 1 2 3; do on $i "$1"; done | xargs; }
state_is() { for i in 1 2 3; do [ "$(status $i lockstep_format) $(status $i lockstep_other_engines)" = "$1" ] || return 1; done; }
anew() {
    for i in 3 2 1; do node_kill $i && node_wipe $i || return 1; done
    node_start 1 --wsrep-new-cluster && node_start 2 && node_start 3 &&
        sql 1 "CREATE DATABASE t; CREATE TABLE t.m (id INT PRIMARY KEY) ENGINE=MyISAM ROW_FORMAT=FIXED; INSERT INTO t.m VALUES (1)"
}

must anew
expect "--yes does not decide on the table" ctl_exits 4 1 upgrade-format --yes
expect "  which is listed, with the choices" eval 'ctl_said "t.\..m. +MyISAM" && ctl_said "fix-schema.*other-engines=keep"'
expect "a terminal is asked, and may say no" eval "exits_with 4 script -qec '$(ctl_program) --no-defaults --user=app --socket=$(node_dir 1)/sock upgrade-format' /dev/null <<<n &&
    ctl_said 'Convert 1 table to InnoDB'"
expect "a wrong value is named" ctl_exits 2 1 upgrade-format --yes --other-engines=innodb
expect "rows that one node has prevent the conversion" ctl_exits 3 1 upgrade-format --yes --fix-schema
expect "  and the error names the way" ctl_said "lockstepctl repair DB.TABLE --from NODE"
expect "nothing has changed so far" state_is "9 keep"
must ctl_exits 0 1 repair t.m --from node1 --yes --save="$LS_WORK/first.sql"
expect "then the table is converted and the format raised" ctl_exits 0 1 upgrade-format --yes --fix-schema
expect "  and all nodes refuse" wait_until 30 state_is "10 refuse"
expect_same "  while the table takes rows for all" "2 2 2" "$(on 2 "INSERT INTO t.m VALUES (2)" && all "SELECT COUNT(*) FROM t.m")"

must sql 1 "CREATE USER root@remote$IDENTIFIED"
remote() { all "SELECT COUNT(*) FROM mysql.global_priv WHERE host = 'remote'"; }
printf '%s\n' "${MYSQL_PWD:-}" n n n y n y | (cd "$LS_WORK" && mariadb-secure-installation --socket="$(node_dir 1)/sock") >"$LS_WORK/secure" 2>&1
expect "mariadb-secure-installation is told to use DROP USER" grep -q "ERROR 1180 .*DROP USER" "$LS_WORK/secure"
expect_same "  and has changed no node" "1 1 1" "$(remote)"
must sql 1 "SET wsrep_on = OFF; DROP USER root@remote"
expect "repair puts no account back by majority" eval 'ctl_exits 4 1 repair --yes && ctl_said "could restore an account.*with it as --from"'
expect_same "  so the node stays secured" "0 1 1" "$(remote)"
expect "with --from it secures the others" ctl_exits 0 1 repair mysql.global_priv --from node1 --yes --save="$LS_WORK/second.sql"
expect_same "  as advised" "0 0 0" "$(remote)"
expect "mariadb-upgrade works" eval "mariadb-upgrade --no-defaults --user=root --socket='$(node_dir 3)/sock' --force --upgrade-system-tables >/dev/null"

must anew
expect "keep is a choice" ctl_exits 0 1 upgrade-format --yes --other-engines=keep
expect "  that holds" eval 'wait_until 30 state_is "10 keep" && on 2 "INSERT INTO t.m VALUES (2)"'

must anew
must transparent_set yes 1 2 3
must sql 1 "DROP TABLE t.m"
expect "a cluster that converts needs no answer" ctl_exits 0 1 upgrade-format --yes
expect "  and goes on converting" wait_until 30 state_is "10 convert"
