# shellcheck shell=bash disable=SC2016 # for eval
# A start deletes no binary log that the cluster keeps, also if the node was away during `set`, has crashed, lacks its copy of the
# settings, or is started without their options. Logs that have expired still go.
# shellcheck source=test/cluster/settings/settings.sh
. "$(dirname "$0")/settings/settings.sh"
test_begin
must with_plugin
NODE_CNF+=$'\nlog-bin=binlog\nlog-slave-updates\nexpire_logs_days=10'
must cluster_start 3
must keys_table 1 t.k
data=$(node_dir 3)/data
# age DAYS: node3 gets a closed log of that age, as `old`. The server deletes logs only in their order, so the earlier ones age too.
age() {
    old=$data/$(sql 3 "SHOW MASTER STATUS" | cut -f 1)
    sql 3 "FLUSH LOCAL BINARY LOGS" && find "$data/" -name 'binlog.[0-9]*' | sort | head -n -1 >"$LS_WORK/closed" &&
        wait_until 30 has_checkpoint && xargs touch -c -d "$1 days ago" <"$LS_WORK/closed"
}
has_checkpoint() {
    local now
    now=$(sql 3 "SHOW MASTER STATUS" | cut -f 1)
    sql 3 "SHOW BINLOG EVENTS IN '$now'" | grep -q "Binlog_checkpoint.*$now\$"
}

must age 15
must node_stop 3
must start_as_service 3
expect "without a shared expiry, the option file's counts" eventually test ! -e "$old"
expect "  and is shown" eventually has 3 binlog_expire_logs_seconds 864000

must ctl_exits 0 1 set expire_logs_days=30
must eventually has 3 binlog_expire_logs_seconds 2592000
must age 15
must restart_as_service 3
expect "a node keeps a log by the setting that it knows" test -f "$old"
if [ "${PATCHES:-}" != no ]; then
    must node_stop 3
    rm "$(node_dir 3)/started" # no position recovery, which would need the options
    must node_start 3
    expect "also if its start script passes no options" test -f "$old"
    must node_stop 3
    must rm "$data/lockstep-settings.dat"
    must start_as_service 3
    expect "or it has no copy, as after an upgrade" test -f "$old"
    must ctl_exits 0 1 set --reset expire_logs_days
    expect "a reset returns to the option file's value" eventually has 3 binlog_expire_logs_seconds 864000

    must age 5
    node_kill 3
    must xargs touch -c -d '15 days ago' <"$LS_WORK/closed"
    must eventually ctl_exits 0 1 --node "$(node_host 1):$(node_port 1)" set expire_logs_days=0
    must start_as_service 3
    expect "a node that was down during set keeps its logs, also after a crash" test -f "$old"
    expect "  and has the setting" has 3 binlog_expire_logs_seconds 0
fi

must node_stop 3
must eventually ctl_exits 0 1 --node "$(node_host 1):$(node_port 1)" set expire_logs_days=12
must start_as_service 3
must eventually has 3 binlog_expire_logs_seconds 1036800
must restart_as_service 3
expect "a log that is older than the cluster's expiry goes" eventually test ! -e "$old"
