# shellcheck shell=bash
# With socket.dynamic, the donor's certificate goes bad during an SST, and its connections break. Replication may fall back to
# clear text. The SST does not.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
# shellcheck source=test/cluster/lib/sst.sh
. "$(dirname "$0")/lib/sst.sh"
NODE_OPTIONS="socket.dynamic=yes"
must authority other
must certificate foreign other "$yesterday" "$next_month"
must tls_nodes 2
must node_start 1 --wsrep-new-cluster
must fill_table 1 32
# Until the commit cut has passed that write-set, a joiner receives it first, which takes minutes on the narrow link.
is_cut() { sql 1 "REPLACE INTO t.big VALUES (0, RANDOM_BYTES(8))" && [ "$(status 1 wsrep_cert_index_size)" -lt 8000 ]; }
must wait_until 60 is_cut
must join_slowly 2 1 --wsrep-sst-method=mariabackup
must log_says 2 "SST from node1 uses the replication port.* encrypted with TLS"

for part in key pem; do must cp "$CERTS/foreign.$part" "$CERTS/node.$part"; done
must sql 1 "SET GLOBAL wsrep_provider_options='socket.ssl_reload=1'"
log_mark 1
must space_cut 2
must wait_until 60 log_says 1 "SST connection to node2 is lost"
must space_widen 2
must space_mend 2
must wait_until 60 log_adds 1 "SST failed|SST to node2 resumes"
expect "the donor fails the SST, and names the cause" log_adds 1 "SST failed: cannot connect .*certificate"
expect "it has not resumed" eval "! log_says 2 'SST from node1 resumes'"
node_kill 2
log_forget 2
