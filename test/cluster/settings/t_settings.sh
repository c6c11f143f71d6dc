# shellcheck shell=bash disable=SC2016,SC2034 # for eval
# A setting is changed once and reaches every node: one that is down, a replica, a joiner, and all after a crash or a full stop.
# It can be listed and taken back.
# shellcheck source=test/cluster/settings/settings.sh
. "$(dirname "$0")/settings/settings.sh"
# shellcheck source=test/cluster/lib/roles.sh
. "$(dirname "$0")/lib/roles.sh"
test_begin
must with_plugin
NODE_CNF+=$'\nloose-plugin-wsrep-provider=ON' # the default of MariaDB 11
must cluster_prepare 3
must set_role 3 replica
must cluster_launch
collation=$(sql 1 "SELECT @@collation_server")

expect "a new cluster has no settings" lists_nothing
must sql 1 "SET GLOBAL wait_timeout=55"
expect "variables and options of each type, given to a replica" ctl_exits 0 3 set max-connections=500 wait_timeout=600 \
    max_allowed_packet=64M long_query_time=0.5 slow_query_log=1 time_zone=+02:00 character_set_server=latin2 event_scheduler=ON \
    sql_mode=ANSI_QUOTES,EMPTY_STRING_IS_NULL optimizer_switch=mrr=on wsrep_slave_threads=6 innodb_buffer_pool_size=96M \
    "log.retention=P3D; gcs.fc_factor=0.5" ack.level=all
expect "a period is shown as it was given" ctl_said "node1: log.retention = P3D$"
have_all() {
    has "$1" max_connections 500 && has "$1" wait_timeout 600 && has "$1" max_allowed_packet 67108864 && has "$1" long_query_time 0.500000 &&
        has "$1" slow_query_log 1 && has "$1" time_zone +02:00 && has "$1" character_set_server latin2 && has "$1" event_scheduler ON &&
        has "$1" sql_mode ANSI_QUOTES,EMPTY_STRING_IS_NULL && has "$1" "optimizer_switch LIKE '%,mrr=on%'" 1 &&
        has "$1" wsrep_slave_threads 6 && has "$1" innodb_buffer_pool_size 100663296 &&
        has_option "$1" 'log.retention = (P3D|PT259200[.0]*S)' && has_option "$1" 'gcs.fc_factor = 0.50*' && has_option "$1" 'ack.level = all'
}
expect "all nodes have them when the command ends" have_all "1 2 3"
expect "they are listed" listed 0 max_connections "in force" "in force" "in force"
expect "with the account" ctl_json 'all(s["changed_by"].startswith("app@") for s in j["settings"])'

must sql 2 "SET GLOBAL max_connections=77"
expect "an override is shown" listed 1 max_connections "in force" overridden "in force"
expect "and ends when the value is set again" ctl_exits 0 1 set max_connections=500
expect "  on that node" has 2 max_connections 500

must node_stop 3
expect "a node may be down" ctl_exits 0 1 set innodb_lock_wait_timeout=900
expect "  which is named" ctl_said "node3: innodb_lock_wait_timeout: later"
log_mark 3
must node_start 3
expect "it has the new setting once it is Synced" has 3 innodb_lock_wait_timeout 900
expect "  and the others" have_all 3
expect "  by IST" came_back_by_ist 3

must node_stop 2
must node_wipe 2
configure 2 wait-timeout=777
must node_start 2
expect "a joiner has them after its SST" have_all 2

for i in 1 2 3; do node_kill $i; done
for i in 1 2 3; do node_launch $i; done
for i in 1 2 3; do must node_wait $i; done
expect "they outlast a crash of all nodes" have_all "1 2 3"
for i in 3 2 1; do must node_stop $i; done
must node_start 1 --wsrep-new-cluster
expect "and a full stop" have_all 1
for i in 2 3; do must node_start $i; done

must sql 1 "SET GLOBAL wait_timeout=55"
expect "they are taken back" ctl_exits 0 2 set --reset wait_timeout character_set_server gcs.fc_factor sql_mode event_scheduler
expect "each node has the value of its option files" eval 'has "1 3" wait_timeout 28800 && has 2 wait_timeout 777'
expect "  also the collation" has "1 2 3" collation_server "$collation"
expect "  and the provider's option" has_option "1 2 3" 'gcs.fc_factor = 1(.0*)?'
expect "the rest stays" has "1 2 3" max_connections 500
expect "that can be repeated" ctl_exits 0 2 set --reset wait_timeout
expect "a misspelt name is no success" ctl_exits 2 2 set --reset max_conections
expect "verify finds the table equal" ctl_exits 0 1 verify

must sql 1 "DROP TABLE mysql.lockstep_settings"
expect "without the table, all are taken back" eventually has "1 2 3" max_connections 300

expect "values as people write them" ctl_exits 0 1 set wait_timeout=5m slow_query_log=true max_allowed_packet=64MB default-time-zone=+01:00 \
    collation_server=utf8mb4_bin character_set_server=utf8mb4 log.retention=2d
expect "  mean what they say" has "1 2 3" "wait_timeout = 300 AND @@GLOBAL.slow_query_log AND @@GLOBAL.max_allowed_packet = 67108864 AND
    @@GLOBAL.time_zone = '+01:00' AND @@GLOBAL.collation_server = 'utf8mb4_bin'" 1
with_files() { in_space 2 "$(ctl_program)" --defaults-file="$(node_dir 2)/my.cnf" --user=app --socket="$(node_dir 2)/sock" "$@"; }
overrides="wait_timeout overrides wait_timeout=777 in line [0-9]+ of .*/my.cnf"
expect "the list names the line that a setting overrides" eval 'exits_with 0 with_files set --list && ctl_said "$overrides"'
consult() { examine_files 2; }
follow differences "wait_timeout overrides" "Remove it from that file" sed -i /^wait-timeout/d "$(node_dir 2)/my.cnf"
