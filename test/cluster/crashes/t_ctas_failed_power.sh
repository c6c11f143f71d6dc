# shellcheck shell=bash
# A CREATE TABLE ... SELECT that has failed leaves no definition file after a power cut.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
[ "${PATCHES:-}" != no ] || test_skip "a node without patches does not see the server's syncs"
must cluster_start_on_disks 1 600
must sql 1 "CREATE DATABASE t"
number=0
for head in "CREATE TABLE" "CREATE OR REPLACE TABLE" "CREATE TABLE"; do
    table=x$((++number))
    must refused 1062 1 "$head t.$table (id INT PRIMARY KEY) SELECT 1 id FROM t.seq_1_to_2"
    must power_cut 1
    expect "$head leaves no file" test ! -e "$(node_dir 1)/data/t/$table.frm"
    must node_start 1
    expect "  and the name is free" sql 1 "CREATE TABLE t.$table (id INT PRIMARY KEY) SELECT 1 id"
done
