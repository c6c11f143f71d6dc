# shellcheck shell=bash
# A joiner with TLS needs longer than sst.timeout to receive the write-sets before its request. No donor gives up on it.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
# shellcheck source=test/cluster/lib/sst.sh
. "$(dirname "$0")/lib/sst.sh"
NODE_CNF=$(printf '%s\n' log-bin=bin log-slave-updates wsrep-gtid-mode=ON wsrep-gtid-domain-id=7)
NODE_OPTIONS="sst.timeout=PT4S"
must tls_nodes 3
must node_start 1 --wsrep-new-cluster
must node_start 2

join_behind() {
    log_mark 1
    must space_narrow "$1" 1mbit
    node_launch "$1" --wsrep-sst-donor=node1
    expect "it says what it waits for" wait_until 60 log_says "$1" "Receiving the write-sets up to seqno"
    sleep 6
    expect "no donor is kept waiting" eval "! log_adds 1 'Shifting SYNCED -> DONOR'"
    log_mark "$1"
    must space_widen "$1"
    must node_wait "$1" 120
    expect "the donor's script has used the tunnel" log_adds "$1" "SST from node1 uses the replication port"
    expect "it has the same rows" tables_equal "1 $1" t.big
}

say "an IST, for which a donor tells the GTID domain"
must node_stop 2
must fill_table 1 8
join_behind 2

say "an SST, while a paused node holds the commit cut back"
must session_open pause 2
must session pause "FLUSH TABLES WITH READ LOCK"
must sql 1 "UPDATE t.big SET b = REVERSE(b)"
join_behind 3
session_close pause
