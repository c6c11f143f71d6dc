# A table is partitioned, rebuilt and joined again while all nodes write to it. Each of these is built ahead, and can be killed. Every
# node ends with exactly the acknowledged rows. Work on single partitions, and all work at format 10, stays in the order.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=test/cluster/lib/ahead.sh
. "$(dirname "$0")/lib/ahead.sh"
NODE_CNF=$'log-bin\nlog-slave-updates\nwsrep-gtid-mode=ON\nwsrep-gtid-domain-id=7\nwsrep-slave-threads=2'
node_options "cluster.format=10;"
ahead_begin
must cluster_start 3
must keys_table 1 t.k
option() { sql 1 "SET GLOBAL wsrep_provider_options = '$1'"; }
is_built() { log_mark 1 && must sql 1 "$1" && log_adds 1 "All nodes build the table"; }
is_ordered() { ! is_built "$1"; }

must rows_table small 20000
expect "at format 10, a table gets its partitions in the order" is_ordered "ALTER TABLE t.small PARTITION BY HASH (id) PARTITIONS 4"
expect "  and is rebuilt there" is_ordered "ALTER TABLE t.small FORCE"
must option cluster.raise_format=11
size=$(cat "$(node_dir 1)"/data/t/small#P#*.ibd | wc -c)
must option "ddl.build_min_size=$((size + 1))"
expect "the size of a table is that of all its partitions" is_ordered "ALTER TABLE t.small COMMENT 'small', $BY_COPY"
must option "ddl.build_min_size=$(cat "$(node_dir 1)"/data/t/small#P#*.ibd | wc -c)"
expect "  to the byte" is_built "ALTER TABLE t.small FORCE"
must option ddl.build_min_size=0
for clause in "REBUILD PARTITION p0" "ADD PARTITION PARTITIONS 1" "COALESCE PARTITION 2"; do
    expect "$clause stays in the order" is_ordered "ALTER TABLE t.small $clause"
done

must model_start "$AHEAD_ROWS"
must ahead_column
log_mark 1 2 3

# builds CHANGE REGEX goes_on|waits: what a writer of the table does meanwhile. The first attempt is killed.
builds() {
    local before
    say "${1%%$'\n'*}"
    before=$(definition 1 t.m)
    slow 1 2 3
    must ahead_launch 1 "ALTER TABLE t.m $1"
    expect "  all nodes build" all_build 1 2 3
    expect "  other tables take writes" takes_writes 1 2 3
    "$3"
    must sql 1 "KILL QUERY $(ahead_id 1)"
    expect "  KILL ends it" ahead_fails "^ERROR 1317"
    expect "  and leaves nothing" is_tidy 1 2 3
    for i in 1 2 3; do expect_same "  node$i is unchanged" "$before" "$(definition $i t.m)"; done

    fast
    must model_grows 1 2 3
    slow 3
    must ahead_launch 2 "ALTER TABLE t.m $1"
    expect "  the origin waits for a slow node" wait_until 60 part_is 1 2 ready
    expect "  while commits go on" commits_go_on 1 2 3
    [ "$3" = waits ] || goes_on
    fast
    expect "  and then succeeds" ahead_succeeds
    expect "  on all nodes" has "$2" 1 2 3
    must model_grows 1 2 3
}
goes_on() { expect "  and so does this one" model_grows 1 2 3; }
waits() { expect "  this one's writers wait" refused 1205 2 "SET lock_wait_timeout = 1; DELETE FROM t.m WHERE id = 0"; }

builds "$PARTITIONS" SUBPARTITION "$(is_online_copy && echo goes_on || echo waits)"
builds "ADD INDEX wanted (v)" wanted goes_on
builds "MODIFY n BIGINT NOT NULL, ADD at DATETIME(6) DEFAULT NOW(6) INVISIBLE" bigint waits

say "Failures"
expect "a row without a partition gets the server's error" refused 1526 2 "ALTER TABLE t.m COMMENT 'never' PARTITION BY RANGE (id) (PARTITION p VALUES LESS THAN (30000))"
must sql 1 "CREATE TABLE t.twice (id INT, n INT, KEY (id)) $PARTITIONS; INSERT INTO t.twice VALUES (1, 1), (1, 2), (30000, 3)"
for algorithm in INPLACE COPY; do
    expect "so does a duplicate in one partition, by $algorithm" refused 1062 1 "ALTER TABLE t.twice ADD UNIQUE never (id), ALGORITHM=$algorithm"
done
expect_same "  which keeps its rows" 3 "$(ask 2 "SELECT COUNT(*) FROM t.twice")"
must sql 1 "ALTER TABLE t.twice ADD v DOUBLE AS (ATAN(n)); DELETE FROM t.twice; INSERT INTO t.twice (id, n) SELECT seq, seq FROM t.seq_1_to_30000"
slow 3
must ahead_launch 1 "ALTER TABLE t.twice ADD UNIQUE never (id), ADD INDEX (v)"
must wait_until 60 part_is 1 1 ready
must sql 2 "INSERT INTO t.twice (id, n) VALUES (25000, 0)"
fast
expect "a duplicate that is written meanwhile fails the statement" ahead_fails "^ERROR .*1062"
for i in 1 2 3; do expect "  node$i lacks the key" eval "defined $i t.twice CREATE && ! defined $i t.twice never"; done

say "Other statements"
for statement in "OPTIMIZE TABLE t.m" "DROP INDEX wanted ON t.m" "ALTER TABLE t.m ROW_FORMAT=COMPACT" "CREATE UNIQUE INDEX u ON t.m (id, n)" \
    "ALTER TABLE t.m ADD INDEX (v) PARTITION BY KEY (id) PARTITIONS 7"; do
    must model_grows 1 2 3
    log_mark 1
    expect "$statement" sql 1 "$statement"
    [[ $statement = DROP* ]] || expect "  is built ahead" log_adds 1 "All nodes build the table"
done
builds "REMOVE PARTITIONING" 'COMPACT$' waits

expect "every node has the acknowledged rows" model_holds
expect "  with equal new columns" rows_alike "1 2 3" at
expect "  and equal definitions" defined_alike t.m 1 2 3
expect "no node has done the work in the order" all_were_built 2 3
expect "nothing is left" is_tidy 1 2 3

# A node that executes the whole statement later must come to the same numbers.
must sql 1 "ALTER TABLE t.small DROP PRIMARY KEY, ADD PRIMARY KEY (id, n); CREATE TABLE t.other LIKE t.small; INSERT INTO t.other SELECT * FROM t.small"
must node_stop 3
expect "rows are numbered in place" is_built "ALTER TABLE t.small ADD number INT AUTO_INCREMENT, ADD KEY (number)"
expect "  and by a copy" is_built "ALTER TABLE t.other ADD number INT AUTO_INCREMENT, ADD KEY (number) PARTITION BY KEY (n) PARTITIONS 3"
must node_start 3
expect "  as on a node that was down" tables_equal "1 2 3" t.small t.other
for i in 2 3; do expect_same "node$i has the same GTID" "$(ask 1 "SELECT @@gtid_binlog_pos")" "$(ask $i "SELECT @@gtid_binlog_pos")"; done
