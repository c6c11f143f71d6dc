# shellcheck shell=bash disable=SC2016 # for eval
# init turns cluster.transparent on, and a node that joins follows the cluster. So does init over a restore.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/hosts.sh"
. "$(dirname "$0")/lib/setup.sh"
test_begin
mkdir "$LS_WORK/srv"
must hosts_make 3
must server_up 1
must query 1 "CREATE DATABASE shop; CREATE TABLE shop.item (id INT AUTO_INCREMENT PRIMARY KEY); CREATE SEQUENCE shop.s"

must runs 0 1 init production
expect "init asks for no change of a sequence" eval '! grep "INCREMENT BY" "$LS_WORK/ctl.out"'
expect_same "and turns it on" ON "$(status_of 1 lockstep_transparent)"
line=$(invitation 1)
expect "join takes no such option" refuses 2 2 "follows its cluster" join --yes --transparent "$line"
must runs 0 2 join --yes "$line"
expect_same "and follows the cluster" ON "$(status_of 2 lockstep_transparent)"
must query 2 "INSERT INTO shop.item VALUES (), (), ()"
expect "ids are consecutive" has_rows 1 1,2,3
must runs 0 1 status
expect "status says so" ctl_said "cluster.transparent is on"
expect "the same init again changes nothing" unchanged 0 1 "already" init production --transparent
must runs 0 1 backup file:///srv/lockstep
must runs 0 2 set cluster.transparent=no
must wait_until 30 eval '[ "$(status_of 1 lockstep_transparent)" = OFF ]'
expect "nor does it once the switch is off, which is no success" unchanged 4 1 "set cluster.transparent=yes" init production --transparent

must runs 0 3 restore file:///srv/lockstep --to latest --datadir /var/lib/mysql --move-aside /var/lib/mysql.old --yes
expect "a restore says that the backup has the switch on" ctl_said "cluster.transparent was on at that point"
must runs 0 3 init restored --yes
expect_same "init keeps it on" ON "$(status_of 3 lockstep_transparent)"
expect "over the restored rows" has_rows 3 1,2,3
