# shellcheck shell=bash
# With cluster.transparent, one writer gets the values and errors of a single server from its sequences. Several writers never get
# the same value, and a dump loads.
# shellcheck source=test/cluster/transparent/sequences.sh
. "$(dirname "$0")/transparent/sequences.sh"
node_options "cluster.transparent=yes"
test_begin
must with_plugin
must cluster_start 3
must node_prepare 4
node_launch 4 --wsrep-on=OFF --wsrep-provider=none
must wait_until 60 sql 4 "DO 0" 2>/dev/null

for i in 1 4; do
    client $i --batch --force --default-character-set=utf8mb4 <"$(dirname "$0")/transparent/sequences.sql" >"$LS_WORK/output$i" 2>&1
done
expect "one writer has the output of a single server" diff "$LS_WORK/output4" "$LS_WORK/output1"
expect_same "which has got to the end" 1 "$(grep -c 'plain.currval' "$LS_WORK/output1")"
expect "all nodes have the same rows of the sequences" rows_are_equal "1 2 3" plain pooled uncached renamed crossing zero round_up short last
must sql 1 "CREATE USER reader$IDENTIFIED; GRANT SELECT ON t.* TO reader"
expect_same "privileges still count" 3 "$(client 1 --user=reader --force t 2>&1 <<<"CREATE SEQUENCE other; ALTER SEQUENCE plain RESTART;
    SELECT NEXTVAL(plain)" | grep -c '^ERROR 1142')"

must in_t 1 "CREATE SEQUENCE s CACHE 10"
expect_same "each node keeps a range of its own" "1 11 21 2 12 22" "$(for i in 1 2 3 1 2 3; do in_t $i "SELECT NEXTVAL(s)"; done | xargs)"
must in_t 1 "DO SETVAL(s, 25)"
expect_same "SETVAL counts for all nodes" "31 41 26" "$(for i in 1 2 3; do in_t $i "SELECT NEXTVAL(s)"; done | xargs)"
must in_t 2 "ALTER SEQUENCE s RESTART"
expect_same "and so does RESTART" "1 11 21" "$(for i in 3 2 1; do in_t $i "SELECT NEXTVAL(s)"; done | xargs)"
must in_t 1 "CREATE SEQUENCE few MAXVALUE 4"
expect_same "no node takes a short sequence whole" "1 2 3 4" "$(for i in 1 2 3 1; do in_t $i "SELECT NEXTVAL(few)"; done | xargs)"
expect "which then runs out" refused 4084 2 "SET wsrep_sync_wait = 15; SELECT NEXTVAL(t.few)"

pids=()
for i in 1 2 3 1 2 3; do
    for _ in $(seq 40); do
        echo "BEGIN; SELECT CONCAT('u', NEXTVAL(uncached)) UNION ALL SELECT CONCAT('c', NEXTVAL(crossing)); ROLLBACK;"
        echo "INSERT INTO item (n) VALUES (0), (0), (0);"
    done | client "$i" --batch --skip-column-names t >"$LS_WORK/values${#pids[@]}" &
    pids+=($!)
done
for pid in "${pids[@]}"; do expect "a session among six on three nodes gets no error" wait "$pid"; done
cat "$LS_WORK"/values? >"$LS_WORK/drawn"
expect "and no value of another" never_repeated 480
expect_same "they keep the increment" 1 "$(sed -n 's/^u//p' "$LS_WORK/drawn" | awk '{ print $1 % 50 }' | sort -u)"
expect "verify finds the nodes equal" ctl_exits 0 1 verify

must in_t 1 "CREATE SEQUENCE written; DO NEXTVAL(written)"
expect "a row is not written into a sequence" refused 1180 1 "INSERT INTO t.written VALUES (1, 1, 100, 1, 1, 1, 1, 1)"
expect_same "  which goes on" 2 "$(in_t 1 "SELECT NEXTVAL(written)")"
expect "  and is equal on all nodes" rows_are_equal "1 2 3" written
must in_t 1 "SET innodb_compression_default = ON; CREATE SEQUENCE packed"
expect_same "a sequence has its session's defaults on all nodes" "$(in_t 1 "SHOW CREATE TABLE packed")" "$(in_t 2 "SHOW CREATE TABLE packed")"

expect "the server still refuses to lock a sequence" refused 1235 1 "LOCK TABLES t.plain WRITE"

must sql 1 "CREATE DATABASE shop; USE shop; CREATE SEQUENCE s INCREMENT BY 50; CREATE TABLE item (id BIGINT PRIMARY KEY)"
for i in 1 2 3; do must in_t $i "INSERT INTO shop.item VALUES (NEXTVAL(shop.s))"; done
must mariadb-dump --no-defaults --single-transaction --user=root --socket="$(node_dir 3)/sock" --result-file="$LS_WORK/dump" shop
must sql 1 "CREATE DATABASE copy"
expect "a dump loads" client 1 copy <"$LS_WORK/dump"
expect_same "and its sequence goes on above the rows" "100001 150001" "$(in_t 3 "SELECT MAX(id), NEXTVAL(copy.s) FROM copy.item" | xargs)"
