# A system-versioned table from a backup of MariaDB 10.11 keeps its current rows on newer servers, where time ends in 2106.
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
. "$(dirname "$0")/lib/backup.sh"
. "$(dirname "$0")/lib/newer_series.sh"
profile_without slow_syncs "the newer server runs on its own C library"
test_begin
newer_prepare
[[ ${PATCHES:-} != no || -e $LS_WORK/newer/plugins/lockstep_status.so ]] || test_skip "without patches, the newer server needs the status plugin of its series"
must cluster_start 2
versions() { sql "$1" "SET wsrep_sync_wait = 15; SELECT n FROM t.$2; SELECT YEAR(row_end) FROM t.$2 FOR SYSTEM_TIME ALL ORDER BY n" | xargs; }
restores() { exits_with 0 connected "$1" restore "$LS_WORK/archive" --before "$mistake" --yes --table t.kept --as "t.$2"; }
must sql 1 "CREATE DATABASE t; CREATE TABLE t.kept (id INT PRIMARY KEY, n INT) WITH SYSTEM VERSIONING;
    SET timestamp = 1590000000; INSERT INTO t.kept VALUES (1, 1); SET timestamp = 1620000000; UPDATE t.kept SET n = 2"
must backs_up 0 1
must sql 1 "DROP TABLE t.kept"
mistake=$(status 1 wsrep_last_committed)
must archive_all 1
must node_stop 2
PATH=$LS_WORK/newer:$PATH must node_start 2
must exits_with 0 "$LS_WORK/newer/mariadb-upgrade" --no-defaults --user=root --socket="$(node_dir 2)/sock" --force

for node in 1 2; do
    expect "a restore through node$node" restores $node by$node
    expect_same "gives each server its own end" "2 2021 2038, 2 2021 2106" "$(versions 1 by$node), $(versions 2 by$node)"
done
