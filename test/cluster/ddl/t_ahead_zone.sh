# shellcheck shell=bash
# A table is built ahead in its session's time zone, also after other DDL in that zone.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
node_options "ddl.build_min_size=0"
# shellcheck disable=SC2034 # for the library: one applier gets both statements
THREADS=1
test_begin
needs_patches "tables that are built ahead"
must cluster_start 2
must sql 1 "CREATE DATABASE t; CREATE TABLE t.m (id INT PRIMARY KEY, at TIMESTAMP); INSERT INTO t.m VALUES (1, '2020-01-01')"
must sql 1 "SET time_zone = '+09:00'; CREATE TABLE t.a (at TIMESTAMP DEFAULT '2020-01-01');
    ALTER TABLE t.m ADD added DATETIME DEFAULT NOW(), FORCE"
expect "a default has the same time on both nodes" tables_equal "1 2" t.m
must sql 1 "SET time_zone = '-03:00'; CREATE TABLE t.b (at TIMESTAMP DEFAULT '2020-01-01'); ALTER TABLE t.m MODIFY at DATETIME"
expect "and so has a converted TIMESTAMP" tables_equal "1 2" t.m
