# shellcheck shell=bash
# An SST over the replication port whose donor crashes, fails or cannot connect while the joiner's script can still go
# on: another donor takes over at once.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
# shellcheck source=test/cluster/lib/sst.sh
. "$(dirname "$0")/lib/sst.sh"
must with_plugin
must authority other
must certificate foreign other "$yesterday" "$next_month"
must tls_nodes 4
# node2 has certificate files of its own, to be replaced.
must cp -p "$CERTS/node.key" "$CERTS/two.key"
must cp -p "$CERTS/node.pem" "$CERTS/two.pem"
must sed -i 's|/node\.|/two.|g' "$(node_dir 2)/my.cnf"
must node_start 1 --wsrep-new-cluster
must fill_table 1 32
for i in 2 3; do node_launch $i; done
for i in 2 3; do must node_wait $i; done
expect "two joiners at once are served in turn" tables_equal "1 2 3" t.big

empty_joiner() { node_stop 4 && log_forget 4 && node_wipe 4; }

say "rsync: the donor is killed"
must join_slowly 4 2
node_kill 2
must space_widen 4
expect "the joiner goes on" node_wait 4 120
expect "with another donor" log_says 4 "SST failed: The donor left the cluster.* Asking another donor"
expect "and has the same rows" tables_equal "1 4" t.big
must node_start 2

say "mariabackup: the donor's script cannot log in"
must empty_joiner
must sql 2 "SET GLOBAL wsrep_sst_auth='nobody:wrong'"
node_launch 4 --wsrep-sst-method=mariabackup --wsrep-sst-donor=node2,
expect "the joiner goes on" node_wait 4 120
expect "with another donor" log_says 4 "SST failed: The donor .*node2.* could not send the SST.* Asking another donor"
expect "and has the same rows" tables_equal "1 4" t.big
must sql 2 "SET GLOBAL wsrep_sst_auth='$(profile_sst_auth)'"

say "the donor's certificate is of another CA"
must empty_joiner
must space_narrow 4 2mbit
must sql 2 "SET GLOBAL wsrep_desync=ON"
must sql 3 "SET GLOBAL wsrep_desync=ON"
node_launch 4 --wsrep-sst-donor=node2,node3
must wait_until 60 log_says 4 "connection established to .*$(node_host 2)"
must wait_until 60 log_says 4 "Waiting for a donor"
must space_widen 4
must cp "$CERTS/foreign.key" "$CERTS/two.key"
must cp "$CERTS/foreign.pem" "$CERTS/two.pem"
must sql 2 "SET GLOBAL wsrep_provider_options='socket.ssl_reload=1'"
must sql 2 "SET GLOBAL wsrep_desync=OFF"
expect "the donor names the cause" wait_until 60 log_says 2 "SST failed: cannot connect to the replication port of node4: .*certificate"
expect "so does the joiner" log_says 4 "TLS handshake with .* failed: its certificate .*foreign"
must sql 3 "SET GLOBAL wsrep_desync=OFF"
expect "which waits for the other donor" node_wait 4 120
expect "and has the same rows" tables_equal "1 4" t.big
