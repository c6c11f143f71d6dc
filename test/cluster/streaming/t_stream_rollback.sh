# shellcheck shell=bash
# ROLLBACK returns before its rollback fragment is ordered. A causal read that follows on the same node must not overtake it.
# shellcheck source=test/cluster/lib/streams.sh
. "$(dirname "$0")/lib/streams.sh"
test_begin
must cluster_start 3
must streams_table
ROUNDS=200

# empty_after_rollback NODE: in how many rounds the read has found no fragment.
empty_after_rollback() {
    local round statements="SET wsrep_trx_fragment_unit='rows', wsrep_trx_fragment_size=1, wsrep_sync_wait=1;"
    for round in $(seq "$ROUNDS"); do
        statements+="BEGIN; INSERT INTO t.s (trx, n) VALUES ('node$1', $round); ROLLBACK;"
        statements+="SELECT COUNT(*) FROM mysql.wsrep_streaming_log;"
    done
    sql "$1" "$statements" | grep -cx 0
}

for i in 1 2 3; do
    expect_same "node$i: no read finds a fragment after ROLLBACK" "$ROUNDS" "$(empty_after_rollback "$i")"
done
streams_are_over "1 2 3"
