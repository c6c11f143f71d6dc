# lockstepctl set --temporary takes one syntax on every MariaDB series, and changes nothing if an option is invalid.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
test_begin
NODE_CNF=loose-plugin-wsrep-provider=ON # the default of MariaDB 11
must cluster_start 2

# has NODE REGEX: MariaDB 11 hands a period on in seconds, so the provider may show either form.
has() { sql "$1" "SELECT @@wsrep_provider_options" | grep -qE "(^|; )$2(;|$)"; }

expect "a value of each type" ctl_exits 0 1 set --temporary log.retention=P3D repl.max_ws_size=2M "cert.log_conflicts=yes; gcs.fc_factor=0.5" \
    ack.level=all evs.suspect_timeout=PT4.5S
expect "it says how long they last" ctl_said "lasts until the node restarts"
for shown in 'log.retention = (P3D|PT259200[.0]*S)' 'repl.max_ws_size = (2M|2097152)' 'cert.log_conflicts = yes' \
    'gcs.fc_factor = 0.50*' 'ack.level = all' 'evs.suspect_timeout = PT4.50*S'; do
    expect "$shown" has 1 "$shown"
done
expect "the other node is as it was" has 2 'gcs.fc_factor = 1.0'
expect "--all" ctl_exits 0 1 set --all --temporary --json log.disk_share=40
expect "names both nodes" ctl_json '[c["node"] for c in j["changed"]] == ["node1", "node2"]'
expect "and changes the other one" has 2 'log.disk_share = 40'

# refuses REGEX ARG...: after a valid option, which must not be set.
refuses() { ctl_exits 2 1 set --temporary log.disk_share=50 "${@:2}" && ctl_said "$1" && has 1 'log.disk_share = 40'; }
expect "a misspelt name" refuses "log.retention" log.retension=P1D
expect "an invalid value" refuses "log.retention" log.retention=soon
expect "no value" refuses "log.retention" log.retention
expect "an option that needs a restart" refuses "cannot be changed on a running node" read.mode=lease
expect "pc.bootstrap on all nodes" refuses "for one node" --all pc.bootstrap=1
expect "the provider's refusal is an error" ctl_exits 3 1 set "log.key_file=$LS_WORK/it's\\;absent"
expect "and its log has the path whole" grep -qF "$LS_WORK/it's;absent" "$(node_log 1)"
