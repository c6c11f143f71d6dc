# The server stores no position with its own CREATE TABLE ... SELECT. A node that stops cleanly after one comes back by IST, and can start the cluster.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t; CREATE TABLE t.rows (id INT PRIMARY KEY); INSERT INTO t.rows VALUES (1), (2)"
must tables_equal "1 2" t.rows
copy() { sql "$1" "CREATE TABLE t.$2 (PRIMARY KEY (id)) SELECT * FROM t.rows"; }

must copy 2 first
must copy 2 second
must node_stop 2
log_mark 2
node_launch 2
must node_wait 2 30
expect "the origin needs no SST" came_back_by_ist 2
expect "and has the same rows" tables_equal "1 2" t.first t.second

must node_stop 2
must copy 1 third
must node_stop 1
must node_start 1 --wsrep-new-cluster
log_mark 2
must node_start 2
expect "after a full stop the other node needs no SST" came_back_by_ist 2
expect "and both have the last table" tables_equal "1 2" t.third
expect "no node has voted" eval '! any_log_says "vote on"'
