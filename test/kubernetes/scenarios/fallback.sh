# One proxy cannot reach the writer. The other one can, so the writer stays.
use_release
former=$(the_writer)
read -r proxy machine < <(field '{.items[0].status.podIP} {.items[0].spec.nodeName}{"\n"}' pods --selector app.kubernetes.io/component=proxy)
filter() { inside nsenter --target "$(<"$KUBE/$machine/pid")" --net nft "$1"; }
through_proxy() { through db 'SELECT @@wsrep_node_name' --host "$proxy"; }
other=$(printf 'db-%s\n' 0 1 2 | grep -vxm 1 "$former")

expect_same "the proxy leads to the writer" "$former" "$(through_proxy)"
must filter "add table ip cut; add chain ip cut early { type filter hook prerouting priority raw; }
    add rule ip cut early ip saddr $proxy ip daddr $(address_of "$former") drop"
start=$SECONDS
expect "without it, the proxy falls back on the first other node" within 90 prints "$other" through_proxy
say "    after $((SECONDS - start)) s"
expect "which takes writes" through db 'INSERT INTO witness.acked VALUES (UUID_SHORT())' --host "$proxy"
expect "the writer has stayed" quietly in_pod "$former" curl --silent --fail 127.0.0.1:9200/writer
must filter "delete table ip cut"
expect "the proxy returns to it" within 90 prints "$former" through_proxy
expect_no_loss db-{0..2}
