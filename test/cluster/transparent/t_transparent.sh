# shellcheck shell=bash
# cluster.transparent is one setting of the whole cluster. It outlasts an IST, an SST, outages and the loss of the log, and
# the option file decides only for a new cluster.
# shellcheck source=test/cluster/lib/transparent.sh
. "$(dirname "$0")/lib/transparent.sh"
without_switch
test_begin
must with_plugin
must cluster_start 3
steps() { for i in "$@"; do sql "$i" "SELECT @@auto_increment_increment"; done | xargs; }
is_on() { wait_until 30 transparent_is ON "$@" && [ "$(steps "$@" | tr -d '1 ')" = "" ]; }
configure() { sed -i -E "/^wsrep-provider-options/{s/;cluster.transparent=[a-z]*//; s/;?\"\$/;cluster.transparent=$2\"/}" "$(node_dir "$1")/my.cnf"; }

expect "the option turns it off" transparent_is OFF 1 2 3
expect_same "and ids step by 3" "3 3 3" "$(steps 1 2 3)"
expect "another word than yes or no is refused" ctl_exits 3 2 set cluster.transparent=maybe
expect "  with the reason" ctl_said "cluster.transparent: 'maybe' is invalid, expected yes or no"

must session_open old 3
expect_same "an open session has the step" 3 "$(session old "SELECT @@auto_increment_increment")"
must transparent_set yes 2 1 3
expect "turned on, it is on everywhere" is_on 1 2 3
expect_same "also for that session" "1 1" "$(session old "SELECT @@auto_increment_increment, @@auto_increment_offset" | xargs)"
view=$(status 1 wsrep_cluster_conf_id)
must transparent_set yes 3
expect_same "the same value again changes nothing" "$view" "$(status 1 wsrep_cluster_conf_id)"
ctl 1 status --json >"$LS_WORK/ctl.out" 2>"$LS_WORK/ctl.err"
expect "status shows it" ctl_json "j['transparent'] is True"
must transparent_set no 1 2 3
expect_same "turned off, the step is back" "3 3 3 3" "$(steps 1 2 3) $(session old "SELECT @@auto_increment_increment")"
expect_same "with an offset for each node" "1 2 3" "$(for i in 1 2 3; do sql $i "SELECT @@auto_increment_offset"; done | sort | xargs)"
session_close old

must node_stop 3
must transparent_set yes 1 2
log_mark 3
must node_start 3
expect "a node that missed the change rejoins by IST" came_back_by_ist 3
expect "and has it, as the others still do after that view" is_on 1 2 3
must node_wipe 3
configure 3 no
must node_start 3
expect "so has a node after an SST, whatever its option file says" is_on 3
expect "which it logs" log_says 3 "has cluster.transparent=no, which applies only when a new cluster is bootstrapped. This cluster has it on"

for i in 1 2 3; do node_kill $i; done
for i in 1 2 3; do node_launch $i; done
for i in 1 2 3; do must node_wait $i; done
expect "it outlasts a crash of all nodes" is_on 1 2 3
for i in 1 2 3; do must node_stop $i; must wait_until 30 eval "[ $i = 3 ] || cluster_has_size 3 $((3 - i))"; done
must node_start 3 --wsrep-new-cluster
expect "and a bootstrap, against the option file" is_on 3
must node_stop 3
must rm "$(node_dir 3)"/data/lockstep-*.sst
must node_start 3 --wsrep-new-cluster
expect "also without the write-set log" is_on 3

configure 3 yes
must transparent_set no 3
must node_stop 3
must node_start 3 --wsrep-new-cluster
expect "once turned off, it stays off" transparent_is OFF 3
must node_stop 3
must rm "$(node_dir 3)"/data/lockstep-*.sst
must node_start 3 --wsrep-new-cluster
expect "without the log too" transparent_is OFF 3
must node_wipe 3
configure 3 yes
must node_start 3 --wsrep-new-cluster
expect "a new cluster takes it from the option file" is_on 3
