# shellcheck shell=bash
# DDL that fails on some nodes for a local reason costs no SST. Those nodes are stalled, and execute it again under the same GTID.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/apply_again.sh"
test_begin
must cluster_start_with_tmpdirs wsrep-gtid-mode=ON wsrep-gtid-domain-id=7 gtid-strict-mode innodb-sort-buffer-size=64K
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE k (id INT AUTO_INCREMENT PRIMARY KEY); CREATE TABLE b (id INT PRIMARY KEY, s CHAR(200)) CHARSET latin1;
    INSERT INTO b SELECT seq, REPEAT(MD5(seq), 6) FROM seq_1_to_10000"
must tables_equal "1 2 3" t.b

on_all() { local i && for i in 1 2 3; do sql_within 60 $i "SET wsrep_sync_wait = 15; $1" || echo "no answer from $i"; done; }
# all_have COUNT INDEX: and they take commits, with equal GTIDs.
all_have() {
    sql_within 60 2 "INSERT INTO t.k VALUES ()" && tables_equal "1 2 3" t.k &&
        [ "$(on_all "SELECT COUNT(*) FROM information_schema.STATISTICS WHERE TABLE_SCHEMA = 't' AND INDEX_NAME = '$2'" | xargs)" = "$1 $1 $1" ] &&
        [ "$(on_all "SELECT WSREP_LAST_SEEN_GTID()" | sort -u | wc -l)" = 1 ]
}
retry() { local i && for i; do wait_until 30 log_adds "$i" "It is applied again" || return 1; done; }
lack_space() { log_mark 1 2 3 && resize 256k "$@"; }
shows_error() { ctl "$1" status 2>&1 | tr -s ' \n' ' ' | grep "has failed with error" >/dev/null; }
fails_with() { sql_within 60 1 "$2" 2>&1 | grep -E "^ERROR ($1)" >/dev/null; }
logged() { mariadb-binlog "$(node_dir "$1")"/data/bin.?????? | grep -ac "$2"; }

must lack_space 2 3
expect "the origin succeeds while both appliers lack space" sql 1 "CREATE INDEX first ON t.b (s)"
must retry 2 3
expect "  status names the cause" eventually shows_error 2
must enlarge 3
log_mark 2
expect "  a stalled node shuts down" node_stop 2
must enlarge 2
must node_start 2
expect "  and needs no SST" came_back_by_ist 2
expect "  all nodes get the index" all_have 1 first
profile_has encryption || expect_same "  and log it once" "1 1" "$(logged 2 "INDEX first") $(logged 3 "INDEX first")"

for i in 1 2 3; do must sql $i "SET GLOBAL wsrep_ignore_apply_errors = 0"; done
log_mark 2 3
must chmod a-w "$(node_dir 2)/data/t" "$(node_dir 3)/data/t"
must sql 1 "CREATE TABLE t.fresh (id INT, KEY fresh (id))"
must retry 2 3
must chmod u+w "$(node_dir 2)/data/t" "$(node_dir 3)/data/t"
expect "CREATE TABLE waits for its directory, where the server passes the error" all_have 1 fresh
expect "there was no vote" eval '! log_says 1 "initiates vote"'
for i in 1 2 3; do must sql $i "SET GLOBAL wsrep_ignore_apply_errors = 7"; done

for short in 1 "1 3"; do
    index=of_${short// /_}
    # shellcheck disable=SC2086 # a list of nodes
    {
        must lack_space $short
        expect "the client loses its connection if its node is among those that lack space ($short)" fails_with "1927|2013|2026" "ALTER TABLE t.b ADD KEY $index (s)"
        must retry $short
        must enlarge $short
    }
    expect "  and all nodes get the index" all_have 1 "$index"
done

must lack_space 1
must sql 1 "SET GLOBAL wsrep_provider_options = 'ddl.build_min_size=0'"
expect "a table that is built ahead fails on its origin" fails_with "1114|1296|1878" "ALTER TABLE t.b ADD KEY ahead (s)"
expect "  and changes no node" all_have 0 ahead
must enlarge 1
must lack_space 3
expect "so it does if a builder lacks space" fails_with "1114|1296|1317|1878" "ALTER TABLE t.b ADD KEY ahead (s)"
expect "  and no node leaves" all_have 0 ahead
must sql 1 "SET GLOBAL wsrep_provider_options = 'ddl.build_min_size=16M'"

must lack_space 1 2 3
expect "a statement that fits on no node fails" fails_with "1114|1296|1878" "ALTER TABLE t.b ADD KEY nowhere (s)"
expect "  and stalls none" all_have 0 nowhere
must enlarge 1 2 3

must lack_space 1
must fails_with "1927|2013|2026" "ALTER TABLE t.b ADD KEY last (s)"
must retry 1
expect "a stalled origin shuts down" node_stop 1
must enlarge 1
must node_start 1
expect "  and needs no SST" came_back_by_ist 1
expect "  to get the index" all_have 1 last

must node_stop 3
must sql 1 "SET GLOBAL wsrep_provider_options = 'ddl.build_min_size=0'; ALTER TABLE t.b ADD KEY missed (s);
    SET GLOBAL wsrep_provider_options = 'ddl.build_min_size=16M'"
must lack_space 3
must node_launch 3
must retry 3
expect "a node that has missed a build tries the whole statement" log_adds 3 "executes the whole statement now"
must enlarge 3
expect "  until it has the index" eventually all_have 1 missed

# The database d lies on the small disks. A compressed table would take its space only when InnoDB flushes it.
must sql 1 "CREATE DATABASE d"
must all_have 1 missed
for i in 2 3; do
    must mv "$(node_dir $i)/data/d" "${LS_DISK[$i]}/"
    must ln -s "${LS_DISK[$i]}/d" "$(node_dir $i)/data/d"
done
must sql 1 "CREATE TABLE d.b (PRIMARY KEY (id)) PAGE_COMPRESSED=0 SELECT id, s FROM t.b"
must tables_equal "1 2 3" d.b
for statement in "ALTER TABLE d.b ADD n INT DEFAULT 5, ALGORITHM=COPY" "ALTER TABLE d.b FORCE" "CREATE TABLE d.c (id INT PRIMARY KEY) PAGE_COMPRESSED=0"; do
    for free in 0 40; do
        log_mark 2 3
        must sql 1 "DROP TABLE IF EXISTS d.c; ALTER TABLE d.b DROP IF EXISTS n"
        must tables_equal "1 2 3" d.b
        for i in 2 3; do must disk_fill "${LS_DISK[$i]}" $free; done
        must sql 1 "$statement"
        expect "$statement waits on a disk with $free KiB" retry 2 3
        for i in 2 3; do must disk_clear "${LS_DISK[$i]}"; done
        expect "  and then succeeds" eval 'all_have 1 missed && tables_equal "1 2 3" d.b'
    done
done
expect "the new table is on all nodes" tables_equal "1 2 3" d.c
expect_same "no mismatch is reported" "[]" "$(status 2 lockstep_ddl_mismatches)"
expect_same "nor a difference" 0 "$(status 2 lockstep_ddl_difference_count)"
