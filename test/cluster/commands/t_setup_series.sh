# An upgrade by new hosts: MariaDB 11.8 joins a cluster of 10.11 under writes, by each SST method that `join` uses and with
# encryption and binary logs, and gets its system tables upgraded. The other direction is refused, and would indeed fail.
# The newer hosts are the root of scripts/test-debian13, with its build in LS_DEBIAN13_BUILD.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/hosts.sh"
. "$(dirname "$0")/lib/setup.sh"
root=${LS_DEBIAN13_ROOT:-/var/tmp/lockstep-trixie}
built=${LS_DEBIAN13_BUILD:-$root/lockstep/build}
test_begin
[[ $(mariadbd --version) = *" 10.11."* && -x $built/lockstepctl && -f $built/lockstep_status.so ]] ||
    test_skip "it needs MariaDB 10.11, and 'scripts/test-debian13 true' before"
need openssl
# shellcheck disable=SC2034 # for hosts_make
HOST_ROOT=([2]=$root [3]=$root) HOST_BUILD=([2]=$built [3]=$built)
must hosts_make 4
must gcc -shared -fPIC -o "$LS_WORK/db3/home/kill_at.so" "$LS_ROOT/test/cluster/shims/kill_at.c"
key="1;$(openssl rand -hex 32)"
for i in 1 2 3 4; do
    must on $i sh -c "echo '$key' >/etc/mysql/keys.txt; cat >/etc/mysql/mariadb.conf.d/55-own.cnf" <<'CNF'
[mysqld]
plugin_load_add=file_key_management
file_key_management_filename=/etc/mysql/keys.txt
innodb_encrypt_tables=ON
innodb_encrypt_log=ON
log_bin=binlog
log_slave_updates
wsrep_gtid_mode=ON
CNF
done
must server_up 1
must query 1 "CREATE DATABASE shop; CREATE TABLE shop.item (id INT PRIMARY KEY); CREATE PROCEDURE shop.one() SELECT 1"
must runs 0 1 init production
# From here on root needs a password, which lockstepctl does not have.
must query 1 "ALTER USER root@localhost IDENTIFIED BY 'secret'"
for i in 1 2 3; do must on $i sh -c 'cat >/root/.my.cnf' <<<$'[mysql]\npassword=secret\n[mysqladmin]\npassword=secret'; done
must host_load_start 1

# mysql.servers has one more column in 11.8.
is_upgraded() {
    on "$1" grep -q '^11\.8' /var/lib/mysql/mariadb_upgrade_info &&
        query "$1" "SHOW CREATE TABLE mysql.servers" | grep -q Options &&
        [ "$(query "$1" "CALL shop.one()")" = 1 ]
}

say "  by mariabackup"
must runs 0 2 join "$(invitation 1)"
expect "a newer series joins, and is told what the older nodes need" ctl_said "10.11 cannot use an SST from this one"
expect "its system tables are upgraded" is_upgraded 2
expect "those of the donor are not" eval '! query 1 "SHOW CREATE TABLE mysql.servers" | grep -q Options'
expect "once more, it changes nothing" runs 0 2 join
expect "  and says so" ctl_said "already"

say "  an older series"
expect "is refused by a newer inviter" refuses 4 4 "has a node with MariaDB 11.8.*install 11.8 or newer" join "$(invitation 2)"
expect "and by an older one, since any node may donate" refuses 4 4 "has a node with MariaDB 11.8" join "$(invitation 1)"

say "  by rsync"
must query 1 "SET GLOBAL wsrep_sst_method = rsync"
must on 3 sh -c 'echo wsrep_sst_donor=db1 >>/etc/mysql/mariadb.conf.d/55-own.cnf'
expect "the joiner has a record of an upgrade of its own data" on 3 test -s /var/lib/mysql/mariadb_upgrade_info
expect "it is killed after the SST" killed_at 3 'spawn .*mariadb-upgrade' join "$(invitation 1)"
expect "  which was by rsync" on 3 grep -q "wsrep_sst_rsync.*joiner" /var/log/lockstep-mariadb.log
expect "the repeated command upgrades" runs 0 3 join
expect "  its system tables" is_upgraded 3

must host_load_stop 1
for i in 1 2 3; do expect "db$i has every acknowledged row" host_has_load $i 1; done
expect "the rows are equal" runs 0 2 verify

say "  what the refusal prevents"
must server_down 1
must on 1 rm /var/lib/mysql/grastate.dat
on 1 timeout 200 mariadbd --user=mysql >"$LS_WORK/back.log" 2>&1
expect "an SST from 11.8 fails on 10.11" grep -q "Will never receive state" "$LS_WORK/back.log"
