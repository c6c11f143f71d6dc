# init and join on a server that has another data directory built in, and its socket elsewhere, as Debian's newer packages have.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/lib/hosts.sh
. "$(dirname "$0")/lib/hosts.sh"
# shellcheck source=test/cluster/lib/setup.sh
. "$(dirname "$0")/lib/setup.sh"
test_begin
must hosts_make 2
for i in 1 2; do
    must on $i sh -ec 'sed s,/var/lib/mysql,/var/tmp/mysql,g /usr/sbin/mariadbd >/root/mariadbd
        chmod 755 /root/mariadbd; mount --bind /root/mariadbd /usr/sbin/mariadbd
        mv /var/lib/mysql /var/tmp/mysql; rmdir /run/mysqld
        sed -i s,/run/mysqld,/run/mariadbd, /etc/mysql/mariadb.cnf /etc/mysql/mariadb.conf.d/*.cnf'
done

expect "init finds the data directory" runs 0 1 init production
expect "  and starts the node on it" on 1 test -e /var/tmp/mysql/grastate.dat
expect "  with the directory of its socket" on 1 test -S /run/mariadbd/mysqld.sock

must on 2 install -d -o mysql /run/mariadbd /var/lib/mysql
must server_up 2
own=$(mktemp -u mineXXX)
must query 2 "CREATE DATABASE $own; CREATE TABLE $own.t (id INT PRIMARY KEY)"
must server_down 2
expect "join is not misled by an empty /var/lib/mysql" runs 4 2 join "$(invitation 1)"
expect "  and names the databases that it would replace" ctl_said "will be lost: .*$own"
