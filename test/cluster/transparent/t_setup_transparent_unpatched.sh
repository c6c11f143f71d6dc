# shellcheck shell=bash disable=SC2016 # for eval
# On a server without patches, init --transparent makes the cluster with the switch off, and does not report success.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/hosts.sh"
. "$(dirname "$0")/lib/setup.sh"
test_begin
must hosts_make 1
must on 1 sh -c "printf '[mysqld]\nwsrep_provider_options=\"server.patches=no\"\n' >/etc/mysql/mariadb.conf.d/55-own.cnf"
must server_up 1
must query 1 "CREATE DATABASE shop; USE shop; CREATE SEQUENCE s; CREATE TABLE item (id INT PRIMARY KEY DEFAULT NEXTVAL(s))"

expect "without the option, init asks for a change of the sequence" unchanged 0 1 "INCREMENT BY 0" init production --dry-run
expect "init fails" runs 3 1 init production --transparent
expect "and names the cause" ctl_said "cluster.transparent stays off: .* server.patches=no"
expect "it says that reads do not wait" ctl_said "wsrep_sync_wait stays off, because this server lacks"
expect_same "and they do not" 0 "$(query 1 "SELECT @@wsrep_sync_wait")"
expect_same "the switch is off" OFF "$(status_of 1 lockstep_transparent)"
expect "the application still draws from its sequence" query 1 "INSERT INTO shop.item VALUES ()"
expect "the cluster is complete" unchanged 0 1 "already" init production
expect "doctor says what the sequence needs" eval 'runs 1 1 doctor && ctl_said "INCREMENT BY 0"'

must on 1 sh -c "sed -i 's/server.patches=no;\?//' /etc/mysql/mariadb.conf.d/*.cnf"
must server_down 1
must server_up 1
expect_same "reads do not wait after a restart either" 0 "$(wait_until 30 query 1 "SELECT @@wsrep_sync_wait")"
expect "with patches, the printed command works" wait_until 30 runs 0 1 set cluster.transparent=yes
expect "and turns the switch on" wait_until 30 eval '[ "$(status_of 1 lockstep_transparent)" = ON ]'
expect "the row is still there" has_rows 1 1
