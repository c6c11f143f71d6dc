# socket.transition takes a cluster from plain connections to TLS with one restart of each node, and a CA of its own on each.
# It ends by itself, and not while a node that may still need it is missing.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
profile_without tls "the cluster begins without it"
test_begin
# shellcheck source=test/cluster/certs.sh
. ./certs.sh
for n in 1 2 3; do
    ca="Lockstep CA 000000000000000$n" # a name as that of a machine's own CA
    must openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 60 -subj "/CN=$ca" \
        -keyout "$CERTS/ca$n.key" -out "$CERTS/ca$n.pem" 2>/dev/null
    must openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 60 -subj "/CN=node$n" -addext basicConstraints=CA:FALSE \
        -keyout "$CERTS/node$n.key" -out "$CERTS/node$n.pem" -CA "$CERTS/ca$n.pem" -CAkey "$CERTS/ca$n.key" 2>/dev/null
    cat "$CERTS/ca$n.pem" >>"$CERTS/node$n.pem"
done
must certs_done
must with_plugin
must cluster_start 3
must keys_table 1 t.k

admits_plain() { for n in "$@"; do status "$n" lockstep_admits_plain; done | xargs; }
has_ended() { [ "$(admits_plain 1 2 3)" = "OFF OFF OFF" ]; }
start_with_tls() { NODE_OPTIONS="$(tls "node$1" "ca$1")$2" node_configure "$1" && node_start "$1"; }

for n in 1 2; do
    must node_stop $n
    must start_with_tls $n ";socket.transition=yes"
done
must load_start a 1 t.k
expect "two nodes whose keys are on record change to TLS" wait_until 30 log_says 2 "connection established to .* ssl://"
must node_stop 3
sleep 2
expect_same "a missing node keeps the transition open" "ON ON" "$(admits_plain 1 2)"
must start_with_tls 3 ";socket.transition=yes"
expect "it ends with the last node" wait_until 60 has_ended
expect "writes go on" load_grows a
load_stop a
expect_silent "without an error" cat "$LS_WORK/load.a.errors"
expect "every acknowledged row is there" nothing_lost a 3 t.k

must node_stop 3
NODE_OPTIONS="pc.wait_prim_timeout=PT3S;pc.announce_timeout=PT1S" node_configure 3
node_launch 3
expect "a node without TLS is refused" wait_until 60 log_says 3 "it uses TLS, and this node does not"
node_kill 3
expect "and with TLS it needs the option no more" start_with_tls 3 ""
