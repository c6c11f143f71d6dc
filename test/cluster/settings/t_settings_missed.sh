# shellcheck shell=bash disable=SC2016 # for eval
# No session works with a value that the cluster had replaced while its node was down or cut off. No value keeps a node from starting.
# shellcheck source=test/cluster/settings/settings.sh
. "$(dirname "$0")/settings/settings.sh"
test_begin
must with_plugin
must cluster_start 3
must keys_table 1 t.k

# session NAME: logs in to node3 as soon as it listens, and shows its time zone when `ask NAME` tells it to.
session() {
    node_alive 3 || rm -f "$(node_dir 3)/sock"
    { wait_until 90 test -e "$LS_WORK/$1.go" && echo "SELECT @@time_zone, COUNT(*) FROM t.k;"; } |
        { wait_until 60 test -S "$(node_dir 3)/sock" &&
            client 3 --user=app --batch --skip-column-names --skip-reconnect; } >"$LS_WORK/$1.out" 2>&1 &
}
ask() { touch "$LS_WORK/$1.go" && wait_until 20 test -s "$LS_WORK/$1.out"; }
answers() { ask "$1" && { grep -qE -- "$2" "$LS_WORK/$1.out" || ! cat "$LS_WORK/$1.out"; }; }
has_sessions() { [ "$(sql 3 "SET wsrep_sync_wait=0; SHOW PROCESSLIST" | grep -c $'\tapp\t')" = "$1" ]; }
closed='ERROR (2006|2013|2026|1927)'

# The server listens before it runs this file, and accepts connections after it.
printf '%s\n' "SET wsrep_on=OFF;" "DO SLEEP(1);" >"$LS_WORK/slow.sql"
configure 3 "init-file=$LS_WORK/slow.sql"

must ctl_exits 0 1 set time_zone=+01:00 wait_timeout=600
must node_stop 3
session known
must start_as_service 3
expect "a session of the first moment has a setting that the node knew, and stays" answers known '^\+01:00'

must node_stop 3
must ctl_exits 0 1 set time_zone=+02:00
must ctl_exits 0 1 set --reset wait_timeout
session missed
must start_as_service 3
expect "one that began without a newer setting is closed" answers missed "$closed|^\+02:00"
expect "the node has lost what was taken back meanwhile" has 3 wait_timeout 28800

session older
must eventually has_sessions 1
log_mark 3
must ctl_exits 0 3 set gmcast.isolate=1
must eventually eval '[ "$(sql 3 "SHOW STATUS LIKE \"wsrep_ready\"" | cut -f 2)" = OFF ]'
must eventually ctl_exits 0 1 --node "$(node_host 1):$(node_port 1)" set time_zone=+03:00
sleep 1 # the node notes its last connection within half a second
session cut_off
must eventually has_sessions 2
must ctl_exits 0 3 set gmcast.isolate=0
must node_wait 3
expect "so is one that began while the node was cut off" answers cut_off "$closed"
expect "  but not an older one" answers older '^\+02:00'

must node_stop 3
printf '%s\n' collation_server=klingon_ci lc_messages=xx_XX time_zone=Nowhere/Else time_zone=+25:00 sql_mode=STRICTEST max_connections=1.5 \
    innodb_default_row_format=round innodb_buffer_pool_size=7000000000000 require_secure_transport=ON evs.suspect_timeout=never \
    lock_wait_timeout=77 >"$(node_dir 3)/data/lockstep-settings.dat"
log_mark 3
must start_as_service 3
expect "a node starts with the valid lines of a copy that has wrong ones" log_adds 3 "Starting with the cluster's setting lock_wait_timeout=77"
expect "  and then follows the table" has 3 "time_zone = '+03:00' AND @@GLOBAL.lock_wait_timeout <> 77 AND NOT @@require_secure_transport" 1

must node_stop 3
must sql 1 "INSERT INTO mysql.lockstep_settings VALUES ('require_secure_transport', 'ON', NOW(), '')"
echo require_secure_transport=ON >"$(node_dir 3)/data/lockstep-settings.dat"
must start_as_service 3 --skip-ssl
expect "a node that has lost its certificate drops a setting that would refuse all its clients" eventually has 3 require_secure_transport 0
