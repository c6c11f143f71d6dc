# The units of the scrub and the backups keep working under systemd through the usual hardening: a password for root in
# ~/.my.cnf, `admin-login --from`, and then that password in no file. The scrub's unit notices that the account for SST is dropped.
# shellcheck shell=bash
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
profile_without password "it gives root a password itself"
profile_without mariabackup "the account for SST is Debian's"
test_begin
trap 'systemd_end; test_end' EXIT
need systemctl unshare nsenter
must with_plugin
NODES=2 SST=mariabackup
NODE_CNF+=$'\nwsrep-sst-auth=mysql:'
must cluster_prepare 2
must node_start 1 --wsrep-new-cluster
debian_account() { sql 1 "CREATE OR REPLACE USER mysql@localhost IDENTIFIED VIA unix_socket; GRANT ALL ON *.* TO mysql@localhost"; }
must debian_account
must node_start 2
# shellcheck source=test/cluster/managers/systemd.sh
. "$(dirname "$0")/managers/systemd.sh"
must inside mount -t tmpfs -o mode=700 tmpfs /root
printf '[client]\nsocket = %s\n' "$(node_dir 1)/sock" | inside sh -c "cat >/etc/mysql/mariadb.conf.d/client.cnf"
echo "SCRUB_OPTIONS=--duty=50" | inside sh -c "cat >/etc/default/lockstep-scrub"
as_root() { exits_with "$1" inside env -u MYSQL_PWD HOME=/root ASAN_OPTIONS=detect_leaks=0 lockstepctl "${@:2}" </dev/null; }
# Node2 has no service, so it shows only what node1's have posted.
node2_says() { ctl 2 status >"$LS_WORK/ctl.out" 2>"$LS_WORK/ctl.err"; ctl_said "$1"; }
refusals() { tail -n +$((LS_MARK[1] + 1)) "$(node_log 1)" | grep -c "Access denied"; }
# scrubs_again NAME: a restarted service finds a difference in a new table.
scrubs_again() {
    inside systemctl restart lockstep-scrub && sql 1 "CREATE TABLE t.$1 (k INT PRIMARY KEY)" &&
        sql 1 "SET wsrep_on = OFF; INSERT INTO t.$1 VALUES (1)" && wait_until 120 node2_says "table t.$1 differ" >/dev/null &&
        sql 1 "SET wsrep_on = OFF; DELETE FROM t.$1"
}

say "  a password for root in ~/.my.cnf"
must sql 1 "CREATE DATABASE t; ALTER USER root@localhost IDENTIFIED BY 'Secret.1', root@'127.0.0.1' IDENTIFIED BY 'Secret.1',
    app IDENTIFIED BY 'Secret.1'"
export MYSQL_PWD=Secret.1
printf '[client]\nuser = root\npassword = %s\n' $MYSQL_PWD | inside sh -c "umask 077 && cat >/root/.my.cnf"
log_mark 1
expect "backups are set up" as_root 0 backup setup "$LS_WORK/backups" --backup-test-every=0 --yes
expect "their unit logs in" inside systemctl start lockstep-backup
expect "and so does the scrub's" scrubs_again a
expect_same "no login is refused" 0 "$(refusals)"

say "  admin-login --from, and root's password in no file"
expect "the admin login is restricted" as_root 0 admin-login --from '127.0.0.%' --connect-timeout=30
must inside systemctl stop lockstep-backup.timer
must inside rm /root/.my.cnf
expect "the backups' unit logs in" inside systemctl start lockstep-backup
log_mark 1
expect "and so does the scrub's" scrubs_again b

say "  the account for SST"
expect "it works so far" eval "! node2_says 'could not serve' >/dev/null"
must sql 1 "DROP USER mysql@localhost"
expect "the scrub's unit notices that it is gone" eventually node2_says "node1.*could not serve an SST"
must debian_account
expect "and that it is back" eventually eval "! node2_says 'could not serve' >/dev/null"
expect "the log has a few refusals, and none for each login" test "$(refusals)" -le 6
