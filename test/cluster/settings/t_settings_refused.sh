# shellcheck shell=bash disable=SC2016 # for eval, and for the backticks of a fix
# A wrong or unsafe setting reaches no node, whether it is given to lockstepctl or written into the table. No secret is shown.
# shellcheck source=test/cluster/settings/settings.sh
. "$(dirname "$0")/settings/settings.sh"
test_begin
must with_plugin
must cluster_start 2
# refuses CODE REGEX ARG...: after a valid setting, which no node must keep.
refuses() { ctl_exits "$1" 1 set max_connections=444 "${@:3}" && ctl_said "$2" && has "1 2" max_connections 300; }

expect "a misspelt name" refuses 2 "nearest name is wait_timeout" wait_timout=60
expect "a value that the server refuses" refuses 3 "trial on node1 has failed.*sql_mode" sql_mode=STRICTEST
expect "one that it would cut" refuses 3 "nearest value of innodb_max_dirty_pages_pct_lwm that it takes is 90" innodb_max_dirty_pages_pct_lwm=95
expect "  and that it does not keep" has 1 innodb_max_dirty_pages_pct_lwm 0.000000
expect "one that would stop all commits" refuses 4 "repl.max_ws_size must be a number of at least" repl.max_ws_size=10
expect "more memory than a machine has" refuses 4 "on node1, innodb_buffer_pool_size is over 90%" innodb_buffer_pool_size=7T
expect "a value with SQL in it" refuses 4 "must be a number, a word" "time_zone=SYSTEM', GLOBAL read_only='ON"
expect "a time with the unit of a size" refuses 2 "wait_timeout is a time, so '5M' is ambiguous" wait_timeout=5M
expect "one with two units" refuses 2 "'1h30m' is invalid.* a single unit" wait_timeout=1h30m
if has 1 have_ssl YES >/dev/null; then
    expect "one that ends the command's own logins by TCP" eval 'ctl_exits 3 1 --skip-ssl set require_secure_transport=ON &&
        ctl_said "a new session at .*:[0-9]+ fails"'
else
    expect "one that ends all logins by TCP" refuses 4 "node1 has no certificate for clients" require_secure_transport=ON
fi
expect "DEFAULT" refuses 2 "set --reset wait_timeout" wait_timeout=DEFAULT
expect "a mix with an option of one node" refuses 4 "command of its own" pc.weight=2
for setting in server_id=5 datadir=/tmp general_log_file=/tmp/x read_only=ON; do
    expect "$setting" refuses 4 "belongs to one machine" "$setting"
done
for setting in binlog_format=STATEMENT wsrep_on=OFF innodb_flush_log_at_trx_commit=2 log.sync=none pc.ignore_sb=yes div_precision_increment=6 \
    default_regex_flags=DOTALL; do
    expect "$setting" refuses 4 "can break a guarantee" "$setting"
done
for setting in wsrep_notify_cmd=/bin/true "init_connect=DO 1" wsrep_sst_method=other; do
    expect "$setting" refuses 4 "run statements or programs" "$setting"
done
expect "a password" refuses 4 "belongs to one machine" wsrep_sst_auth=sst:hush-hush
expect "  is not repeated" eval '! grep -q hush-hush "$LS_WORK"/ctl.{out,err}'
expect "nothing was stored" lists_nothing

must sql 1 "CREATE USER reader$IDENTIFIED; GRANT SELECT, PROCESS ON *.* TO reader"
expect "an account without SUPER changes nothing" ctl_exits 3 1 --user=reader set max_connections=444
expect "  and is told" ctl_said "denied"

# ---- rows that lockstepctl would not write ----
must ctl_exits 0 1 set wait_timeout=600
must sql 1 "INSERT INTO mysql.lockstep_settings SELECT *, NOW(), '' FROM (VALUES ('init_connect', 'hush-hush'), ('binlog_format', 'STATEMENT'),
    ('optimizer_x=1, GLOBAL read_only', 'ON'), ('sql_mode', 'STRICTEST'), ('thread_stack', '1'), ('connect_timeout', '1'),
    ('optimizer_of_a_later_release', '1'), ('commit.early', 'perhaps')) v"
for name in init_connect binlog_format sql_mode thread_stack connect_timeout optimizer_of_a_later_release commit.early; do
    expect "the row $name is reported" eventually listed 1 $name failed failed
done
expect "  without a text that may be a secret" eval '! grep -q hush-hush "$LS_WORK/ctl.out" "$(node_log 1)"'
must restart_as_service 2
expect "a node starts in spite of them, with the valid one" has 2 wait_timeout 600
expect "  and without the others" has "1 2" "read_only OR @@init_connect <> '' OR @@binlog_format <> 'ROW' OR @@thread_stack < 200000 OR @@connect_timeout < 10" 0
expect "an ordinary account sees no report" eval 'sql 1 "CREATE USER plain$IDENTIFIED" &&
    ! client 1 --user=plain -e "SHOW STATUS LIKE \"lockstep_settings\"" | grep -q waiting'
follow differences "setting init_connect" "lockstepctl set --reset init_connect" ctl_exits 0 1 set --reset init_connect

printf '%s\n' wsrep_notify_cmd=/bin/true user=root "back_log=60 --user=root" back_log=70 >"$(node_dir 2)/data/lockstep-settings.dat"
expect_same "only valid lines of the node's copy reach a command line" --loose-back_log=70 \
    "$("$(ctl_program)" --no-defaults set --start-options "$(node_dir 2)/data")"

# ---- as under the chart ----
must node_stop 2
LOCKSTEP_SHARED_SETTINGS=no must start_as_service 2
expect "a server can keep to its option files" has 2 "wait_timeout = 28800 AND @@back_log <> 70" 1
expect "set then refuses" refuses 4 "change the values file"
expect "but takes a setting back" ctl_exits 0 2 set --reset wait_timeout
