# A server that can encrypt tables needs a key for its write-set log, or log.encrypt=no.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
profile_has encryption && test_skip "it sets the encryption up itself"
echo "1;$(od -An -vtx1 -N32 /dev/urandom | tr -d ' \n')" >"$LS_WORK/keys"
must with_plugin
NODE_CNF+=$'\nplugin-load-add=file_key_management\n'"file-key-management-filename=$LS_WORK/keys"
must cluster_prepare 2
must cp /usr/lib/mysql/plugin/file_key_management.so "$LS_WORK/plugins/"
add_option() { sed -i "s|^wsrep-provider-options=\"|&$2;|" "$(node_dir "$1")/my.cnf"; }
refuses_start() { node_launch "$@" && ends_within 60 "$1" && log_adds "$1" "would store their rows in clear.*log.encrypt=no"; }

log_mark 1
expect "a new node does not start" refuses_start 1 --wsrep-new-cluster

add_option 1 "log.key_file=$LS_WORK/keys"
add_option 2 log.encrypt=no
expect "it starts with a key" node_start 1 --wsrep-new-cluster
expect "and another one with log.encrypt=no" node_start 2
must node_stop 2
sed -i 's/log.encrypt=no;//' "$(node_dir 2)/my.cnf"
log_mark 2
expect "a member does not start without its choice" refuses_start 2
