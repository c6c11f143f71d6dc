# shellcheck shell=bash
# Which transport an SST takes: by sst.transport, by the scripts' own TLS, and beside a node of the last release.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
profile_without tls "it compares clusters with and without TLS"
profile_without log_key "the old release has no such option"
test_begin
# shellcheck source=test/cluster/sst.sh
. "$(dirname "$0")/sst.sh"
must "$LS_ROOT/scripts/build-release" 4fc6e78
must install -m 644 "$LS_ROOT/build/releases/4fc6e78/liblockstep.so" "$LS_WORK/old.so"
old=--wsrep-provider=$LS_WORK/old.so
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

found "$(tls node);cluster.format=2" --wsrep-gtid-mode=ON --wsrep-gtid-domain-id=77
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
must node_start 2 "$old"
expect "an old joiner gets the script's connection" by_script
empty_joiner "$(tls node)"
for i in 1 2; do printf '%s\n' ssl-mode=REQUIRED "ssl_cert=$CERTS/node.pem" "ssl_key=$CERTS/node.key" >>"$(node_dir $i)/my.cnf"; done
must node_start 2
expect "so does one with TLS in [sst]" by_script

found "$(tls node)" "$old"
empty_joiner "$(tls node)"
must node_start 2
expect "an old donor sends by the script's connection" log_says 2 "SST from node1: about"
expect "of which the joiner warns" log_says 2 "The donor runs an older release"
expect "the same rows" tables_equal "1 2" t.big
