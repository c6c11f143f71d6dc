# shellcheck shell=bash
# Which transport an SST takes: by sst.transport, and by the scripts' own TLS.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
profile_without tls "it compares clusters with and without TLS"
test_begin
# shellcheck source=test/cluster/lib/sst.sh
. "$(dirname "$0")/lib/sst.sh"
must authority ca
must certificate node ca "$yesterday" "$next_month"
must certs_done
NODES=2

# found OPTIONS [ARG...]: a new cluster of node1, with a table.
found() {
    local i
    for i in 1 2; do node_kill $i && { [ ! -d "$(node_dir $i)" ] || log_forget $i; }; done
    NODE_OPTIONS=$1
    shift
    must node_wipe 1
    must node_start 1 "$@" --wsrep-new-cluster
    must fill_table 1 1
}
empty_joiner() {
    must node_stop 2
    [ ! -d "$(node_dir 2)" ] || log_forget 2
    NODE_OPTIONS=$1
    must node_wipe 2
    must wait_until 60 node_is_synced 1
    log_mark 1
}
by_script() { log_adds 1 "Running: .*--role .donor.*:$(node_sst_port 2)/" && tables_equal "1 2" t.big; }
by_group() { log_says 2 "SST from node1: .* compressed to" && tables_equal "1 2" t.big; }

found ""
empty_joiner ""
must node_start 2
expect "without TLS the default is the script's connection" by_script
empty_joiner "sst.transport=group"
must node_start 2 --wsrep-sst-receive-address="localhost:$(node_sst_port 2)"
expect "the joiner's setting is enough for group" by_group
expect "which says that it does not encrypt" log_says 2 "uses the replication port.* not encrypted"

found "$(tls node)" --wsrep-gtid-mode=ON --wsrep-gtid-domain-id=77
empty_joiner "$(tls node);sst.transport=script"
must node_start 2
expect "script overrides the default of a TLS cluster" by_script
for method in rsync mariabackup; do
    must node_stop 2
    log_forget 2
    NODE_OPTIONS=$(tls node)
    must node_configure 2
    must node_start 2 --wsrep-gtid-mode=ON --wsrep-sst-method=$method
    expect "$method's bypass before an IST uses the tunnel" log_says 2 "uses the replication port"
    expect_same "and brings the GTID domain" 77 "$(sql 2 "SELECT @@wsrep_gtid_domain_id")"
done
empty_joiner "$(tls node)"
for i in 1 2; do printf '%s\n' ssl-mode=REQUIRED "ssl_cert=$CERTS/node.pem" "ssl_key=$CERTS/node.key" >>"$(node_dir $i)/my.cnf"; done
must node_start 2
expect "a joiner with TLS in [sst] gets the script's connection" by_script
