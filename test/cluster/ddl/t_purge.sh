# A schema change ends whoever uses its table, InnoDB's purge as well (plugin/provider/mariadb/server/locks/innodb_purge.h). Where a table has an index
# on a virtual column row versions stayed from then on, and the servers took memory until the kernel ended them.
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE d; CREATE TABLE d.v (i INT PRIMARY KEY, c INT, twice INT AS (c * 2) VIRTUAL, KEY (twice));
    CREATE TABLE d.t (i INT PRIMARY KEY, c INT, KEY (c));
    INSERT INTO d.v (i, c) SELECT seq, seq FROM d.seq_1_to_1000; INSERT INTO d.t SELECT seq, seq FROM d.seq_1_to_1000"
for _ in $(seq 20); do # purge is at the table in one or two of ten
    must sql 1 "UPDATE d.v SET c = c + 1; UPDATE d.t SET c = c + 1; ALTER TABLE d.t ADD COLUMN n INT;
        UPDATE d.v SET c = c + 1; ALTER TABLE d.t DROP COLUMN n"
done
purged() { [ "$(status "$1" innodb_history_list_length)" = 0 ]; }
for i in 1 2; do expect "purge on node$i comes to the end of what there is" wait_until 15 purged $i; done
# CHECKSUM TABLE is now and then wrong the first time on a table that purge had open, for its virtual column.
rows() { sql "$1" "SET SESSION wsrep_sync_wait=15; SELECT COUNT(*), SUM(i * c), SUM(i * twice) FROM d.v"; }
expect_same "the same rows on both" "$(rows 1)" "$(rows 2)"
must node_prepare 3
expect "a donor can halt it, and another node joins" node_start 3
