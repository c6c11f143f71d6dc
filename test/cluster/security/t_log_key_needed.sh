# A server that can encrypt tables needs a key for its write-set log, or log.encrypt=no. A cluster that has neither can still finish
# its rolling upgrade, and is told before the format is raised.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/upgrades.sh
. "$(dirname "$0")/upgrades.sh"
test_begin
profile_has encryption && test_skip "it sets the encryption up itself"
use_release "$PREVIOUS"
echo "1;$(od -An -vtx1 -N32 /dev/urandom | tr -d ' \n')" >"$LS_WORK/keys"
must with_plugin
NODE_CNF+=$'\nplugin-load-add=file_key_management\n'"file-key-management-filename=$LS_WORK/keys"
must cluster_prepare 2
must cp /usr/lib/mysql/plugin/file_key_management.so "$LS_WORK/plugins/"
add_option() { sed -i "s|^wsrep-provider-options=\"|&$2;|" "$(node_dir "$1")/my.cnf"; }
refuses_start() { node_launch "$@" && ends_within 60 "$1" && log_adds "$1" "would store their rows in clear.*log.encrypt=no"; }

log_mark 1
expect "a new node does not start" refuses_start 1 --wsrep-new-cluster

say "  a rolling upgrade"
must node_start 1 "$old" --wsrep-new-cluster
must node_start 2 "$old"
for i in 1 2; do
    must node_stop $i
    expect "node$i starts" node_start $i
    expect "  with a warning" log_says $i "stores their rows in clear"
done
expect "the format is not raised" ctl_exits 4 1 upgrade-format --yes
expect "  for that reason" ctl_said "node1 can encrypt tables.*log.key_file"
add_option 1 "log.key_file=$LS_WORK/keys"
add_option 2 log.encrypt=no
must sql 1 "SET GLOBAL wsrep_provider_options='log.key_file=$LS_WORK/keys'"
expect "nor for the other node" ctl_exits 4 1 upgrade-format --yes
must sql 2 "SET GLOBAL wsrep_provider_options='log.encrypt=no'"
expect "until each has chosen" ctl_exits 0 1 upgrade-format --yes
must wait_until 30 has_format 2 10

say "  afterwards"
for i in 1 2; do
    must node_stop $i
    expect "node$i starts with its choice" node_start $i
done
must node_stop 2
sed -i 's/log.encrypt=no;//' "$(node_dir 2)/my.cnf"
log_mark 2
expect "and not without it" refuses_start 2
