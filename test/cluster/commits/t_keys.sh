# Rows on two nodes conflict exactly if the server takes their keys for equal: in every collation, for composite, prefix
# and foreign keys, and after a definition has changed. A node that cannot read a definition misses no conflict.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 2
pairs() { "$LS_ROOT/test/cluster/commits/key_pairs.py" "$(node_dir 1)/sock" "$(node_dir 2)/sock" "$@"; }

expect "ranges of integers do not conflict" pairs ranges
expect "types, composite keys, prefixes and partitions" pairs shapes
expect "foreign keys" pairs foreign
expect "foreign keys of UUID, INET4 and INET6" pairs opaque
expect "keys that depend on the wsrep protocol" pairs protocols
expect "a definition that changes, also without replication" pairs changed
expect "all collations" pairs collations
must sql 1 "CREATE DATABASE odd; USE odd; CREATE TABLE selected (k VARCHAR(8) PRIMARY KEY) SELECT 'a ' AS k;
    CREATE OR REPLACE TABLE selected (k CHAR(8) UNIQUE) SELECT 'a ' AS k;
    CREATE TEMPORARY TABLE passing (k VARCHAR(8) PRIMARY KEY); INSERT INTO passing VALUES ('a ');
    CREATE SEQUENCE s INCREMENT BY 0 NOCACHE; DO NEXTVAL(s);
    CREATE TABLE found (t TEXT, g POINT NOT NULL, j JSON, FULLTEXT (t), SPATIAL (g), KEY (j(5)));
    INSERT INTO found VALUES ('a ', POINT(1, 2), '{} ');
    /*M!110800 CREATE TABLE near (k VARCHAR(8) PRIMARY KEY, v VECTOR(1) NOT NULL, VECTOR INDEX (v)) */;
    /*M!110800 INSERT INTO near VALUES ('a ', VEC_FromText('[1]')) */"
for i in 1 2; do expect "node$i has read every definition" eval "! log_says $i 'Cannot read the definition'"; done

has_patches || exit 0 # there the table does not stay open, so it cannot be written without its file
must sql 1 "CREATE DATABASE t; CREATE TABLE t.hidden (k VARCHAR(8) PRIMARY KEY)"
must tables_equal "1 2" t.hidden
must chmod 0 "$(node_dir 2)/data/t/hidden.frm"
expect "a definition that cannot be read" pairs unread
expect "is reported" log_says 2 "Cannot read the definition of table t.hidden"
