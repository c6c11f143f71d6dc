# shellcheck shell=bash
# lockstepctl doctor finds what takes a restart or a fault to set up: distant nodes, a slow disk, a short log, a server
# without some internals, certificates that expire, an SST in clear text, two nodes of one name, and a node that hangs.
# shellcheck source=test/cluster/lib/doctor.sh
. "$(dirname "$0")/lib/doctor.sh"
test_begin
must spaces_make_far 3 10000
must with_plugin
must gcc -shared -fPIC -o "$LS_WORK/lag_sync.so" "$LS_ROOT/test/cluster/lag_sync.c" -ldl
tls() { "$(ctl_program)" --no-defaults tls "$@" --dir "$LS_WORK/ca" >/dev/null; }
must tls init node1
must tls issue --days 20 node2
must tls issue --days 3 node3
server_owns "$LS_WORK/ca"
# prepare I OPTIONS CNF
prepare() {
    local dir=$LS_WORK/ca/node$1
    NODE_OPTIONS="socket.ssl_key=$dir/key.pem;socket.ssl_cert=$dir/cert.pem;socket.ssl_ca=$dir/ca.pem;cluster.format=10;$2" \
        NODE_CNF=$NODE_CNF$'\n'$3 node_prepare "$1"
}
must prepare 1 "gcache.size=16M;sst.transport=script" ""
must prepare 2 "socket.dynamic=yes;log.encrypt=no" $'log-bin\nencrypt-binlog\nplugin-maturity=unknown\nplugin-load-add=example_key_management'
must prepare 3 "" ""
must sed -i "s/gcache.size=64M;//" "$(node_dir 3)/my.cnf"
must cp /usr/lib/mysql/plugin/example_key_management.so "$LS_WORK/plugins/"
mkdir "$LS_WORK/bin"
LC_ALL=C sed 's/error_handler_hook/error_handler_hoo_/' "$(command -v mariadbd)" >"$LS_WORK/bin/mariadbd"
chmod -R 755 "$LS_WORK/bin"
must node_start 1 --wsrep-new-cluster
NODE_PRELOAD=$LS_WORK/lag_sync.so must node_start 2
# shellcheck disable=SC2031 # node_launch extends PATH for its server only
PATH=$LS_WORK/bin:$PATH must node_start 3
must sql 1 "CREATE DATABASE d; CREATE TABLE d.t (id INT AUTO_INCREMENT PRIMARY KEY, b LONGBLOB)"
for i in $(seq 12); do must sql 1 "INSERT INTO d.t (b) VALUES (REPEAT('x', 1 << 20))"; done
must tables_equal "1 2 3" d.t

must touch "$(node_dir 2)/data/lag_sync"
slow_sync() {
    sql 1 "INSERT INTO d.t (b) VALUES ('')" && examine 1 &&
        ctl_json 'any(f["check"] == "sync-time" and "node2" in f["nodes"] for f in j["findings"])' >/dev/null
}
expect "a slow disk" wait_until 60 slow_sync
must rm "$(node_dir 2)/data/lag_sync"
expect "distant nodes" ctl_json 'all(n["round_trip_ms"] >= 20 for n in j["nodes"])
    and sum(len(f["nodes"]) for f in j["findings"] if f["check"] == "round-trip") == 3'
expect "a short log" finding log-retention warning node1 "16.0 MiB"
expect "but not the default one" ctl_json 'not any(f["check"] == "log-retention" and "node3" in f["nodes"] for f in j["findings"])'
expect "a missing server feature" finding server-features error node3 error_handler_hook
expect "a certificate that expires soon" finding certificate warning node2 expires
expect "and one that is about to" finding certificate error node3 expires
expect "TLS that is optional" finding tls warning node2 socket.dynamic
expect "a binary log with gaps" finding binary-log warning node2 log_slave_updates
expect "and without syncs" finding binary-log warning node2 sync_binlog
expect "a log in clear text" finding log-encryption warning node2 "clear text"
expect "the old format" finding cluster-format note "" "format is 10"
expect "without option files, the SST is in doubt" finding sst-encryption note node1 "cannot be told"
expect "with them" exits_with 1 in_space 1 "$(ctl_program)" --defaults-file="$(node_dir 1)/my.cnf" --user app \
    --socket "$(node_dir 1)/sock" doctor --json
expect "it is known to be unencrypted" finding sst-encryption warning node1 "clear text"

must node_stop 3
must sed -i /plugin-load-add/d "$(node_dir 3)/my.cnf"
must node_start 3 --wsrep-node-name=node1
must examine 2
expect "two nodes of one name are told apart" ctl_json 'any(f["check"] == "node-names" and len(set(f["nodes"])) == 2 for f in j["findings"])'
expect "a missing plugin" ctl_json "any(f['check'] == 'status-plugin' and '$(node_host 3)' in f['nodes'][0] for f in j['findings'])"

kill -STOP "$(node_pid 3)"
must examine 1 --node "$(node_dir 1)/sock" --node "$(node_dir 2)/sock" --node "$(node_dir 3)/sock"
kill -CONT "$(node_pid 3)"
expect "a node that hangs is one finding" finding node-state error "$(node_dir 3)/sock" "Not checked"
expect "and the other nodes are checked" finding tls warning node2 socket.dynamic
