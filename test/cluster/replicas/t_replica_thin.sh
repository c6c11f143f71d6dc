# shellcheck shell=bash
# Behind a thin link a replica holds back neither large commits, the certification index nor the leader's log. It then returns by SST.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/roles.sh
. "$(dirname "$0")/lib/roles.sh"
profile_without schema "its load and its checks would cross the thin link"
test_begin
must spaces_make 3
NODE_OPTIONS="gcache.size=4M;ack.level=all;"
must replicas_start 2 3
must sql 1 "CREATE DATABASE t; CREATE TABLE t.b (id INT PRIMARY KEY AUTO_INCREMENT, v LONGBLOB)"
must keys_table 1 t.k
must tables_equal "1 3" t.k
must lead_from 2 1
term=$(status 1 lockstep_term)

must space_narrow 3 2mbit
# Both voters write, or leadership would follow the only writer.
commits_large() {
    local i deadline=$((SECONDS + 100))
    for i in $(seq 100); do sql $((i % 2 + 1)) "INSERT INTO t.b (v) VALUES (REPEAT(SHA2($i, 512), 8000))" && [ "$SECONDS" -lt "$deadline" ] || return 1; done
}
expect "100 MB commit in a quarter of the time that the link needs" commits_large
must sql 1 "INSERT INTO t.k SELECT seq FROM t.seq_1_to_5000"
index_is_small() { sql 1 "INSERT INTO t.k VALUES (UUID())" && [ "$(status 1 wsrep_cert_index_size)" -lt 1000 ]; }
expect "the certification index is purged" wait_until 30 index_is_small
expect "the replica is a member still" cluster_has_size 1 3
has_passed_it() {
    sql 1 "INSERT INTO t.b (v) VALUES (REPEAT('x', 100000))" && sleep 1 &&
        [ "$(status 1 lockstep_log_first_seqno)" -gt $(($(status 3 lockstep_ordered_seqno) + 50)) ]
}
expect "the leader purges what the replica lacks" wait_until 150 has_passed_it

must space_widen 3
expect "the replica ends by itself" ends_within 120 3
expect "and says why" log_says 3 "A running server cannot receive an SST"
expect_same "no leader has moved for it" "$term" "$(status 1 lockstep_term)"
must node_start 3
expect "it returns as a replica" role_is 3 replica
expect "with all rows" tables_equal "1 2 3" t.b t.k

must node_kill 1
must node_start 1
must sql 2 "INSERT INTO t.k VALUES ('after the leader')"
expect "it follows a change of leader" tables_equal "1 2 3" t.k
must space_cut 3
expect "cut off, it refuses reads" wait_until 30 refused 1047 3 "SELECT * FROM t.k"
must sql 2 "INSERT INTO t.k VALUES ('missed')"
must cluster_wait_size 2 1 2
log_mark 3
must space_mend 3
must node_wait 3
expect "and returns by IST" came_back_by_ist 3
expect "with that row" tables_equal "1 2 3" t.k
