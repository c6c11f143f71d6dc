# A power cut empties MyISAM and non-transactional Aria tables with a DATA DIRECTORY, and spares those without one (docs/reference/single-sync.md).
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
other_engines keep
test_begin
must cluster_start_on_disks 1 700
outside=$(node_dir 1)/disk/outside
must install -d -o mysql "$outside"
must sync -f "$outside"
must sql 1 "CREATE DATABASE t; CREATE TABLE t.k (id INT PRIMARY KEY) SELECT seq AS id FROM t.seq_1_to_100"
declare -A engines=([myisam]=MyISAM [aria]="Aria TRANSACTIONAL=0")
must sql 1 "SET GLOBAL wsrep_mode = 'REPLICATE_MYISAM,REPLICATE_ARIA'"
for name in "${!engines[@]}"; do
    must sql 1 "USE t; CREATE TABLE inside_$name (id INT) ENGINE=${engines[$name]};
        CREATE TABLE outside_$name (id INT) ENGINE=${engines[$name]} DATA DIRECTORY='$outside';
        INSERT INTO inside_$name SELECT id FROM k; INSERT INTO outside_$name SELECT id FROM k"
done
must sql 1 "FLUSH TABLES; DROP TABLE t.k" # after DDL, no earlier write-set is re-applied
must power_cut 1
must node_start 1

for name in "${!engines[@]}"; do
    expect_same "$name keeps its rows in the database's directory" 5050 "$(sql 1 "SELECT SUM(id) FROM t.inside_$name")"
    expect_different "  and loses them in its own" 5050 "$(sql 1 "SELECT SUM(id) FROM t.outside_$name" 2>&1)"
done
