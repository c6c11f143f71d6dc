# Host names that have only IPv6 addresses, without gmcast.listen_addr, beside a node with an IPv4 address, and an
# allow list of both families. The names are in a hosts file that only this test sees.
. "$(dirname "$0")/lib.sh"
[ -n "${LS_OWN_MOUNTS:-}" ] || LS_OWN_MOUNTS=yes exec unshare --mount --propagation "$(mounts_propagation)" bash -c "$BASH_EXECUTION_STRING" "$0"
test_begin
LS_OWN_PORTS=yes
START_TIMEOUT=30
must spaces_make 3
printf '%s\n' "127.0.0.1 localhost $(hostname)" "fd77::1 db1.test" "fd77::2 db2.test" >"$LS_WORK/hosts"
must chmod 644 "$LS_WORK/hosts"
must mount --bind "$LS_WORK/hosts" /etc/hosts
for i in 1 2 3; do must ip_in "${LS_SPACE[$i]}" address add "fd77::$i/64" dev eth0 nodad; done

cluster_address() { echo "gcomm://db1.test,db2.test,${LS_HOST[3]}"; }
NODE_CNF="wsrep-allowlist=fd77::1,fd77::2,fd77::3,::ffff:${LS_HOST[1]},${LS_HOST[2]},${LS_HOST[3]}"
must cluster_prepare 3
for i in 1 2 3; do
    must sed -i 's#^wsrep-provider-options=.*#wsrep-provider-options="gcache.size=64M"#' "$(node_dir "$i")/my.cnf"
done
for i in 1 2; do must sed -i "s#^wsrep-node-address=.*#wsrep-node-address=db$i.test#" "$(node_dir "$i")/my.cnf"; done
# With an empty cluster address only its own name tells it about IPv6.
must node_start 1 --wsrep-new-cluster --wsrep-cluster-address=gcomm://
must node_start 2
expect "two nodes with IPv6 names form a cluster" cluster_wait_size 2 1 2
must node_start 3
expect "a node with an IPv4 address joins them" cluster_wait_size 3 1 2 3
must keys_table 3 t.k
expect "it takes writes" sql 3 "INSERT INTO t.k VALUES ('mixed')"
expect "the same rows everywhere" tables_equal "1 2 3" t.k
expect "the allow list has refused no node" eval "! any_log_says 'Connection not allowed'"
