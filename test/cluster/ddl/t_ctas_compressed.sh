# With log_bin_compress=ON, CREATE TABLE ... SELECT is re-applied over the empty table that a crash has left of it.
# t_ddl_middle.sh has real crashes in the statement; here the table is planted, and the statement is held back.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
THREADS=1
NODE_CNF="log-bin-compress=ON
log-bin-compress-min-len=10"
must cluster_start 2
must sql 1 "CREATE DATABASE d; CREATE TABLE d.a (i INT PRIMARY KEY)"
must tables_equal "1 2" d.a
must sql 2 "SET wsrep_on = OFF; CREATE TABLE d.c (i INT PRIMARY KEY)"
session_open holder 2
must session holder "LOCK TABLES d.a WRITE"
must sql 1 "INSERT INTO d.a VALUES (1), (2); CREATE TABLE d.c (PRIMARY KEY (i)) SELECT * FROM d.a"
queued() { [ "$(status 2 wsrep_local_recv_queue)" -ge 2 ]; }
must wait_until 20 queued
node_kill 2
log_mark 2
must node_start 2
expect "the node needs no SST" came_back_by_ist 2
expect "and has the rows" tables_equal "1 2" d.c
