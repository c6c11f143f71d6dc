# shellcheck shell=bash
# DDL kills the sessions in which a node compares definitions and rows. They resemble InnoDB's purge, which the node revives.
# A query that is revived in its middle crashes the server, or ends early without an error.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE d; CREATE TABLE d.w (i INT PRIMARY KEY);
    CREATE TABLE d.t (i INT, v TEXT); INSERT INTO d.t SELECT seq, seq FROM d.seq_1_to_200000"

# An old snapshot keeps the real purge away from the tables.
is_purged() { [ "$(status "$1" innodb_history_list_length)" = 0 ]; }
has_snapshot() { [ "$(sql "$1" "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE info LIKE 'DO SLEEP%'")" = 1 ]; }
for i in 1 2; do
    must wait_until 15 is_purged $i
    sql $i "START TRANSACTION WITH CONSISTENT SNAPSHOT; DO SLEEP(200)" >/dev/null 2>&1 &
    must wait_until 15 has_snapshot $i
done

dump() {
    local n
    for n in $(seq 300); do
        echo "LOCK TABLES d.w WRITE; ALTER TABLE d.w DISABLE KEYS; INSERT INTO d.w VALUES ($n); ALTER TABLE d.w ENABLE KEYS; UNLOCK TABLES;"
    done
}
expect "a dump loads while its tables are compared" client 1 < <(dump)

for n in $(seq 20); do sql 2 "ALTER TABLE d.t COMMENT '$n'" && sleep 0.1; done &
comments=$!
expect "rows get their numbers although DDL interrupts the reading of their order" sql 1 "ALTER TABLE d.t ADD id SERIAL"
must wait "$comments"
expect "  the same on both nodes" tables_equal "1 2" d.t
for i in 1 2; do expect "node$i has revived nothing" eval "! log_says $i 'killed InnoDB.s purge thread'"; done
