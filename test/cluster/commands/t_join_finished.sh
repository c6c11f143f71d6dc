# join returns when Debian's start script has ended, which upgrades nothing, so accounts can be created at once.
# A node that starts with clustercheck's file shows Synced, and one that lockstepctl has drained does not.
# shellcheck source=test/cluster/lib/machines.sh
. "$(dirname "$0")/lib/machines.sh"
test_begin
[ -x /etc/mysql/debian-start ] || test_skip "it needs Debian's start script"
must hosts_make 2
must server_up 1
must runs 0 1 init production

# The script begins when the server takes SQL, as under systemd, and lasts a while.
must on 2 sed -i 's/^  upgrade_system_tables_if_necessary;/until mariadb -e "DO 1"; do sleep 0.1; done; & sleep 3;/' /etc/mysql/debian-start
must runs 0 2 join --yes "$(invitation 1)" --start-command "/etc/mysql/debian-start;
    exec mariadbd --user=mysql --general-log --general-log-file=/tmp/statements >>/var/log/lockstep-mariadb.log 2>&1"
expect "the script has ended" eval '! on 2 pgrep -x debian-start'
must on 2 grep -q global_priv /tmp/statements
expect "and has rewritten no system table" eval '! on 2 grep -q "ALTER TABLE" /tmp/statements'
expect "accounts are created" query 1 "$(for n in $(seq 25); do echo "CREATE USER u$n; GRANT SELECT ON shop.* TO u$n;"; done)"
expect_same "on the new node too" 25 \
    "$(query 2 "SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM mysql.global_priv WHERE User RLIKE '^u[0-9]'")"

state_is() { [ "$(query 2 "SHOW STATUS LIKE 'wsrep_local_state_comment'" | cut -f 2)" = "$1" ]; }
restart() { server_down 2 && server_up 2 && runs 0 2 wait --synced && sleep 1; }
must on 2 touch /var/tmp/clustercheck.disabled
must restart
expect "with clustercheck's file, a node that starts is Synced" state_is Synced
must runs 0 1 status
expect "and drained" ctl_said "db2.*is drained"
must runs 0 2 undrain
must runs 0 2 drain
must restart
expect "lockstepctl's drain outlasts a restart" state_is "Joined: drained"
