# A transaction with a savepoint keeps both phases of its commit if it has also changed a second transactional storage engine.
# The test needs the package mariadb-plugin-rocksdb, or the path of ha_rocksdb.so in ROCKSDB_PLUGIN.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
[ "${PATCHES:-}" != no ] || test_skip "a node without patches has log_bin, and so no tc.log"
. "$(dirname "$0")/lib/binlog.sh"
profile_without binlog "it takes the place of tc.log"
other_engines keep
test_begin
rocksdb=${ROCKSDB_PLUGIN:-/usr/lib/mysql/plugin/ha_rocksdb.so}
[ -r "$rocksdb" ] || test_skip "there is no $rocksdb"
must with_plugin
must cp "$rocksdb" "$LS_WORK/plugins/"
NODE_CNF+=$'\nplugin-load-add=ha_rocksdb'
must cluster_start 1
must sql 1 "CREATE DATABASE d; CREATE TABLE d.t (id SERIAL); CREATE TABLE d.r (id INT PRIMARY KEY) ENGINE=RocksDB"

uses_tc_log() { sql 1 "$1" && tc_log_entries 1; }
saved="BEGIN; SAVEPOINT s; INSERT INTO d.t VALUES ()"

expect_same "InnoDB alone needs no entry in tc.log" 0 "$(uses_tc_log "$saved; COMMIT")"
expect_same "nor does a read of RocksDB" 0 "$(uses_tc_log "$saved; SELECT COUNT(*) INTO @n FROM d.r; COMMIT")"
expect_same "a write to both does" 1 "$(uses_tc_log "$saved; INSERT INTO d.r VALUES (1); COMMIT")"
must node_stop 1
must node_start 1 --wsrep-new-cluster
expect_same "and both have their rows" "3 1" "$(sql 1 "SELECT COUNT(*) FROM d.t; SELECT COUNT(*) FROM d.r" | xargs)"
expect_same "an unreplicated write to both has its entry too" 1 "$(uses_tc_log "SET wsrep_on = OFF; $saved; INSERT INTO d.r VALUES (2); COMMIT")"
