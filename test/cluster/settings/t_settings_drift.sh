# shellcheck shell=bash disable=SC2016 # for eval, and for the backticks of a fix
# doctor finds any variable that differs between the nodes, and verify and the scrub find time zones that a node lacks.
# shellcheck source=test/cluster/settings/settings.sh
. "$(dirname "$0")/settings/settings.sh"
# shellcheck source=test/cluster/lib/scrub.sh
. "$(dirname "$0")/lib/scrub.sh"
test_begin
must with_plugin
must cluster_prepare 3
configure 3 innodb-buffer-pool-size=80M server-id=3 thread-pool-size=7 report-password=hush-hush
must cluster_launch
differing() { examine 1 && ctl_json "{f['problem'].split()[0] for f in j['findings'] if f['check'] == 'differences'} == set('$*'.split())"; }
expect "what belongs to a machine is no difference" differing

must sql 1 "SET GLOBAL max_connections=500, log_bin_trust_function_creators=0, innodb_lock_wait_timeout=900, wait_timeout=600,
    optimizer_switch='mrr=on', long_query_time=2, delay_key_write=ALL, init_slave='SET @a=\"hush-hush\"'"
must ctl_exits 0 2 set --temporary log.disk_share=30 writer.stall_timeout=PT9S
drift="max_connections log_bin_trust_function_creators innodb_lock_wait_timeout wait_timeout optimizer_switch long_query_time writer.stall_timeout"
expect "each other one is found, once" differing "$drift" delay_key_write init_slave
expect "  with its values" finding differences warning "" "max_connections is '500' on node1; '300' on node2, node3"
expect "  or with its flag" finding differences warning "" "optimizer_switch is 'mrr=on' on node1; 'mrr=off' on node2, node3"
expect "  but without a text that may be a secret" eval '! grep -q hush-hush "$LS_WORK/ctl.out"'
mapfile -t advice < <(fixes differences "" | sed -n 's/^Run `lockstepctl set \([^`]*\)`.*/\1/p')
expect "the advice runs" ctl_exits 0 1 set "${advice[@]}"
expect "  and leaves what cannot be shared" differing delay_key_write init_slave
must sql 3 "SET GLOBAL wait_timeout=60"
advised differences wait_timeout "lockstepctl set wait_timeout=$(sql 1 "SELECT @@wait_timeout")"
must restart_node 3
cured

# ---- time zones ----
expect "nodes without time zones are equal" ctl_exits 0 1 verify
load_zones() { mariadb-tzinfo-to-sql --skip-write-binlog /usr/share/zoneinfo/Europe 2>/dev/null | client "$1" mysql; }
converts() { [ "$(sql "$1" "SELECT CONVERT_TZ('2020-01-01 00:00', '+00:00', 'Berlin')")" = "2020-01-01 01:00:00" ]; }
for i in 1 2; do must load_zones $i; done
must eval '! converts 3'
expect "verify finds that one lacks them" ctl_exits 1 1 verify
expect "  and names the table" ctl_said "time_zone_name"
expect "so does the scrub" ctl_exits 1 1 scrub --once --duty 100
expect "  and status" eventually status_has "'time_zone_name' in d and not j['healthy']"
expect "repair takes no vote on them" repairs 4
expect "  but fills them from a node that is named" repairs 0 --from node1 mysql.time_zone{,_name,_transition,_transition_type}
expect "  so that the node knows the zone" converts 3
expect "the nodes are equal again" ctl_exits 0 1 verify
expect "  also for status" eventually status_has "not d"
