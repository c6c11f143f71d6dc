# A proxy that cannot reach the writer gets another one, and status names the node that no proxy checks.
# shellcheck shell=bash source=test/cluster/lib/keeps_writer.sh
. "$(dirname "$0")/lib/keeps_writer.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
test_begin
proxied_cluster
for i in 1 2 3; do expect "node$i is checked" wait_until 10 shows $i lockstep_proxy_checked ON; done
warns() { health_get 2 /health | grep -q "node1 is not checked by any proxy"; }

must space_deafen 1 4
expect "the writer moves" wait_until 15 shows 2 lockstep_writer_reason "no proxy checked node1"
expect "and the proxy's clients write" wait_until 10 through 3306 -e "INSERT INTO t.k VALUES (UUID())"
expect "the endpoint warns" wait_until 5 warns
expect "so does status" ctl_exits 1 2 status
expect "with the node's name" ctl_said "node1: is not checked by any proxy"
expect "a switchover does not take the writer from the proxy" ctl_exits 1 2 switchover node1 --timeout=4s
expect "and says why" ctl_said "not be checked by the proxy"
must space_heal 1
expect "until the proxy reaches that node" wait_until 20 uses 1
expect "the warning ends" eventually ctl_exits 0 2 status

say "  without a proxy"
moves=$(writer_moves 2)
haproxy_stop
sleep 8
expect_same "the writer stays" "$moves" "$(writer_moves 2)"
expect "and nothing is amiss" ctl_exits 0 2 status
