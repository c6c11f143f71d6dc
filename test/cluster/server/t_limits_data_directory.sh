# A power cut empties MyISAM and non-transactional Aria tables with a DATA DIRECTORY, and spares those without one (docs/reference/single-sync.md).
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
other_engines keep
test_begin
must cluster_start_on_disks 1 700
outside=$(node_dir 1)/disk/outside
declare -A engines=([myisam]=MyISAM [aria]="Aria TRANSACTIONAL=0")
sum() { sql 1 "SELECT SUM(id) FROM t$attempt.$1" 2>&1; }
# A sync by any other program of this machine saves the rows.
for attempt in 1 2 3; do
    must install -d -o mysql "$outside$attempt"
    must sync -f "$outside$attempt"
    must sql 1 "CREATE DATABASE t$attempt; CREATE TABLE t$attempt.k (id INT PRIMARY KEY) SELECT seq AS id FROM t$attempt.seq_1_to_100"
    must sql 1 "SET GLOBAL wsrep_mode = 'REPLICATE_MYISAM,REPLICATE_ARIA'"
    for name in "${!engines[@]}"; do
        must sql 1 "USE t$attempt; CREATE TABLE inside_$name (id INT) ENGINE=${engines[$name]};
            CREATE TABLE outside_$name (id INT) ENGINE=${engines[$name]} DATA DIRECTORY='$outside$attempt';
            INSERT INTO inside_$name SELECT id FROM k; INSERT INTO outside_$name SELECT id FROM k"
    done
    must sql 1 "FLUSH TABLES; DROP TABLE t$attempt.k" # after DDL, no earlier write-set is re-applied
    must power_cut 1
    must node_start 1
    for name in "${!engines[@]}"; do expect_same "$name keeps its rows in the database's directory" 5050 "$(sum "inside_$name")"; done
    [[ $(sum outside_myisam) = 5050 || $(sum outside_aria) = 5050 ]] || break
done
for name in "${!engines[@]}"; do expect_different "$name loses them in its own" 5050 "$(sum "outside_$name")"; done
