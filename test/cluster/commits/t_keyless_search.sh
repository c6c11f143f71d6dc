# An applier reads a table without a key once for a statement whose rows come in the table's order, or nearly so. In any order, all nodes
# end with the same rows, duplicates included. ROWS is the size of the large table.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=scripts/lib/session.sh
. "$(dirname "$0")/../../scripts/lib/session.sh"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE d"
rows=${ROWS:-10000}

rows_read() { sql 2 "SET wsrep_sync_wait = 15; SHOW GLOBAL STATUS LIKE 'Handler_read_rnd_next'" | cut -f 2; }
cpu_us() { cat "/proc/$(node_pid 2)"/task/*/schedstat | awk '{ ns += $1 } END { printf "%d", ns / 1000 }'; }
# reads_at_most LIMIT STATEMENT: on node2, while it applies that.
reads_at_most() {
    local before count us
    before=$(rows_read) us=$(cpu_us)
    sql 1 "USE d; $2" && count=$(($(rows_read) - before)) || return 1
    say "    $count rows read, in $((($(cpu_us) - us) / 1000)) ms of CPU time"
    ((count <= $1))
}
contents() { sql "$1" "SET wsrep_sync_wait = 15; SELECT * FROM d.$2" | sort | cksum; }
is_equal() { [ "$(contents 1 "$1")" = "$(contents 2 "$1")" ] && node_is_synced 1 && node_is_synced 2; }
fill() { sql 1 "USE d; CREATE OR REPLACE TABLE t (a INT, b INT ${2:-}) ${3:-}; INSERT INTO t (a, b) SELECT seq DIV 3, 0 FROM seq_1_to_$1"; }

must fill "$rows"
must reads_at_most $((2 * rows)) "UPDATE t SET a = a + 1"
expect "an update that makes rows equal to later ones" is_equal t
expect "an update of distant rows" reads_at_most $((5 * rows)) "UPDATE t SET b = 1 WHERE a % 100 = 0"
expect "a delete of some duplicates" reads_at_most $((2 * rows)) "DELETE FROM t WHERE RAND(1) < 0.5"
expect "  leaves the others" is_equal t
must fill "$rows"
expect "a delete of all rows" reads_at_most $((2 * rows)) "DELETE FROM t"
must fill 1000
must sql 1 "USE d; CREATE TABLE s (id INT PRIMARY KEY, n INT); INSERT INTO s VALUES (1, 0);
    CREATE TRIGGER counts AFTER UPDATE ON t FOR EACH ROW UPDATE s SET n = n + 1"
expect "an update whose trigger updates another table" reads_at_most 2000 "UPDATE t SET b = 1"
expect "  changes both" is_equal t
expect "  alike" is_equal s

is_refused() { sql 1 "USE d; $1" 2>&1 | grep -q "ERROR 1180.*Add a primary key"; }
for first in "" "KEY (b),"; do
    must fill 30 ", g POINT NOT NULL DEFAULT POINT(1, 1), $first SPATIAL (g)"
    expect "with ${first:+another and }a SPATIAL index, an update is refused" is_refused "UPDATE t SET b = 1"
    expect "  and a delete" is_refused "DELETE FROM t WHERE a = 2"
    expect "  the advice helps" sql 1 "USE d; ALTER TABLE t ADD id SERIAL PRIMARY KEY; UPDATE t SET b = 1; DELETE FROM t WHERE a = 2"
    expect "  and the nodes are equal" is_equal t
done
must sql 1 "CREATE OR REPLACE TABLE d.t (a INT, b INT)"

must sql 1 "SET wsrep_on = OFF; INSERT INTO d.t SELECT seq, 0 FROM d.seq_0_to_9999"
must sql 2 "SET wsrep_on = OFF; INSERT INTO d.t SELECT seq ^ IF(seq % 100 < 4, 3, 0), 0 FROM d.seq_0_to_9999"
expect "rows that the nodes store in slightly different orders" reads_at_most 200000 "UPDATE t SET b = 1"
expect "rows out of order do not take the applier to the table's end" reads_at_most 5000 "DELETE FROM t WHERE a IN (5, 1000) ORDER BY a DESC"
expect "  and are the right ones" is_equal t

# load_in_turns ROWS LOADERS [OPTIONS]: node1 has the rows of several sessions interleaved, and node2 has them by transaction.
load_in_turns() {
    local chunk=$(($2 * 400))
    sql 1 "CREATE OR REPLACE TABLE d.t (a INT, b INT) ${3:-}; SET wsrep_on = OFF; INSERT INTO d.t SELECT seq, 0 FROM d.seq_0_to_$(($1 - 1))" &&
        sql 2 "SET wsrep_sync_wait = 15; SELECT 1 FROM d.t LIMIT 0; SET wsrep_on = OFF;
            INSERT INTO d.t SELECT seq, 0 FROM d.seq_0_to_$(($1 - 1)) ORDER BY seq DIV $chunk, seq % $2, seq"
}
for size in 2400 9600; do
    must load_in_turns $size 2
    expect "$size rows of two loaders take 600 reads each" reads_at_most $((600 * size)) "UPDATE t SET b = b + 1"
    expect "  and are the right ones" is_equal t
done
must load_in_turns 9600 3
expect "those of three loaders take 3,000" reads_at_most $((3000 * 9600)) "UPDATE t SET b = b + 1"
must load_in_turns 9600 2 "PARTITION BY KEY (a) PARTITIONS 2"
expect "those of two loaders in partitions take 600" reads_at_most $((600 * 9600)) "DELETE FROM t WHERE a > 9"
expect "  and are the right ones" is_equal t

must fill "$rows" "" "PARTITION BY HASH (a) PARTITIONS 4"
expect "an update of a partitioned table" reads_at_most $((10 * rows)) "UPDATE t SET b = 1"
expect "  one that moves rows to other partitions" reads_at_most $((10 * rows)) "UPDATE t SET a = a + 1"
expect "  and a delete" reads_at_most $((10 * rows)) "DELETE FROM t WHERE RAND(1) < 0.5"
expect "  find the right rows" is_equal t

while IFS='|' read -r columns options; do
    must fill 600 "$columns" "$options"
    must sql 1 "USE d; BEGIN; UPDATE t SET a = a + 1 ORDER BY a DESC; UPDATE t SET b = a % 7 ORDER BY RAND(2); UPDATE t SET b = b + 1;
        DELETE FROM t ORDER BY RAND(3) LIMIT 200; INSERT INTO t (a, b) SELECT a, b FROM t LIMIT 99; DELETE FROM t ORDER BY a DESC LIMIT 200; COMMIT"
    expect "rows in any order ${columns#, }$options" is_equal t
done <<'TABLES'
|
, c TEXT DEFAULT REPEAT(a, IF(a % 50, 1, 5000)), v INT AS (a + b)|
, c VARCHAR(20) DEFAULT 'word', FULLTEXT (c)|
, c TEXT, UNIQUE (c)|
|WITH SYSTEM VERSIONING
|PARTITION BY HASH (a) PARTITIONS 3
|PARTITION BY RANGE (b) SUBPARTITION BY KEY (a) SUBPARTITIONS 2 (PARTITION x VALUES LESS THAN (3), PARTITION y VALUES LESS THAN MAXVALUE)
|WITH SYSTEM VERSIONING PARTITION BY SYSTEM_TIME (PARTITION x HISTORY, PARTITION y CURRENT)
TABLES

must fill 300
must sql 1 "USE d; CREATE TABLE three (n INT); INSERT INTO three VALUES (1), (2), (3); CREATE TABLE sums (n INT)"
must sql 2 "USE d; SET GLOBAL slave_run_triggers_for_rbr = ENFORCE; SET wsrep_on = OFF;
    CREATE TRIGGER g AFTER UPDATE ON t FOR EACH ROW
        INSERT INTO sums SELECT (SELECT SUM(n) FROM (SELECT 1) one, three WHERE n + RAND() > outside.n - 9) FROM three outside"
must sql 1 "UPDATE d.t SET b = 1"
expect_same "a trigger on the applier reads each row once" "900 5400" "$(sql 2 "SET wsrep_sync_wait = 1; SELECT CONCAT(COUNT(*), ' ', SUM(n)) FROM d.sums")"
must sql 2 "SET GLOBAL slave_run_triggers_for_rbr = NO"

# On node2 the second row lies before the first, and an equal row of an open stream after it.
must sql 1 "TRUNCATE d.t"
must sql 1 "SET wsrep_on = OFF; INSERT INTO d.t VALUES (1, 0), (2, 0), (3, 0)"
must sql 2 "SET wsrep_on = OFF; INSERT INTO d.t VALUES (2, 0), (1, 0), (3, 0)"
must session_open stream 1
must is_silent session stream "SET wsrep_trx_fragment_size = 1; BEGIN; INSERT INTO d.t VALUES (2, 0)"
must sql 1 "UPDATE d.t SET b = 1 LIMIT 2"
expect "an open stream's row is left alone" is_equal t
expect "  and the stream commits" is_silent session stream COMMIT
expect "  on all nodes" is_equal t
