# A node in a container: it listens at 4567 and is reached only at the published port in wsrep_node_address. The other
# nodes dial it there, and it stays a member when the leader changes.
. "$(dirname "$0")/lib.sh"
test_begin
LS_OWN_PORTS=yes
must spaces_make 3
published=10.98.0.1

# Node 3 cannot dial node 2, so their connection shows that node 2 has been told the right address.
publish() {
    nsenter "--net=/run/netns/${LS_SPACE[3]}" nft -f - <<RULES
add table ip container
add chain ip container ports { type nat hook prerouting priority -100; }
add rule ip container ports ip daddr $published tcp dport 34567 dnat to ${LS_HOST[3]}:4567
add chain ip container in { type filter hook input priority 0; }
add rule ip container in ct status dnat accept
add rule ip container in tcp dport 4567 drop
add rule ip container in ip saddr ${LS_HOST[2]} tcp sport 4567 drop
RULES
}
must publish
for i in 1 2; do must ip_in "${LS_SPACE[$i]}" route add "$published" via "${LS_HOST[3]}"; done
cluster_address() { echo "gcomm://${LS_HOST[1]}:4567"; }
must cluster_prepare 3
must sed -i -e "s#^wsrep-node-address=.*#wsrep-node-address=$published:34567#" \
    -e 's#^wsrep-provider-options=.*#wsrep-provider-options="gmcast.listen_addr=tcp://0.0.0.0:4567;gcache.size=64M"#' \
    "$(node_dir 3)/my.cnf"
must cluster_launch
must keys_table 1 t.k
expect "node2 reaches it at the published port" wait_until 10 log_says 2 "connection established to .*$published:34567"

must node_stop 1
expect "it is still a member without the first leader" cluster_wait_size 2 2 3
expect "and takes writes" wait_until 10 sql 3 "INSERT INTO t.k VALUES ('published')"
expect "the same rows on both" tables_equal "2 3" t.k
