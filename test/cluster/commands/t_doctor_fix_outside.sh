# shellcheck shell=bash
# Follows doctor's fixes for tables with a DATA DIRECTORY that an SST cannot copy.
# shellcheck source=test/cluster/lib/doctor.sh
. "$(dirname "$0")/lib/doctor.sh"
SST=rsync
other_engines keep
test_begin
must install -d -o mysql "$LS_WORK/volume"
must cluster_start 1
must sql 1 "CREATE DATABASE d; USE d; CREATE TABLE far (id INT PRIMARY KEY) DATA DIRECTORY='$LS_WORK/volume';
    CREATE TABLE aria (id INT PRIMARY KEY) ENGINE=Aria DATA DIRECTORY='$LS_WORK/volume'"

follow sst-tables d.aria "Copy their rows into new tables without it, and drop them" \
    sql 1 "USE d; CREATE TABLE copy (id INT PRIMARY KEY) SELECT id FROM aria; DROP TABLE aria"
follow sst-tables d.far "Set wsrep_sst_method=mariabackup" sql 1 "SET GLOBAL wsrep_sst_method=mariabackup"
