# shellcheck shell=bash
# With cluster.transparent, the write-sets of a session that draws from a sequence keep their size, however long it lasts.
# shellcheck source=test/cluster/transparent/sequences.sh
. "$(dirname "$0")/transparent/sequences.sh"
node_options "cluster.transparent=yes"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE IF NOT EXISTS t; CREATE SEQUENCE t.s CACHE 10000;
    CREATE TABLE t.item (id BIGINT PRIMARY KEY DEFAULT NEXTVAL(t.s), n INT); INSERT INTO t.item (n) VALUES (0)"

# keep_their_size STATEMENTS: the third 50 runs in one session send as many bytes as the second.
keep_their_size() {
    local sent
    mapfile -t sent < <(for _ in 1 2 3; do
        for _ in $(seq 50); do echo "$1;"; done
        echo "SHOW STATUS LIKE 'wsrep_replicated_bytes';"
    done | client 1 --batch --skip-column-names t | cut -f 2)
    expect_same "$1" $((sent[1] - sent[0])) $((sent[2] - sent[1]))
}
insert="INSERT INTO item (n) VALUES (1)"
keep_their_size "$insert"
keep_their_size "BEGIN; $insert; $insert; COMMIT"
keep_their_size "BEGIN; $insert; ROLLBACK; $insert"
expect_same "the other node has the committed rows" 601 "$(in_t 2 "SELECT COUNT(*) FROM item")"
