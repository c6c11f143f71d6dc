# Inserts into a table with a full-text index, and updates of its other columns, commit without InnoDB's sync. After power cuts, MATCH
# finds each row once and by its own words only, also if InnoDB has kept the index's entries of an insert that it has lost.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
[ "${PATCHES:-}" != no ] || test_skip "a node without patches always keeps InnoDB's sync"
# One writer and one applier, because a second one can hide rows on any server (limits_fulltext).
NODE_CNF="innodb-ft-cache-size=1600000
wsrep-slave-threads=1"
test_begin
must cluster_start_on_disks 3 700
must sql 1 "CREATE DATABASE d"

# begin TABLE FLUSH
begin() {
    table=$1 rows=0 batch=0
    sql 1 "CREATE TABLE d.$table (id INT AUTO_INCREMENT PRIMARY KEY, batch INT, n INT DEFAULT 0, w TEXT, FULLTEXT (w))" || return 1
    for i in 1 2 3; do sql "$i" "SET GLOBAL innodb_flush_log_at_trx_commit = $2" || return 1; done
    : >"$LS_WORK/script"
}
# insert COUNT: adds the next batch to the script. Its rows have a word of their own.
insert() {
    batch=$((batch + 1)) rows=$((rows + $1))
    echo "INSERT INTO $table (batch, w) SELECT $batch, CONCAT('apple batch$batch ', MD5(seq)) FROM seq_1_to_$1;" >>"$LS_WORK/script"
}
stop_all() { echo "system kill -STOP $(node_pid 1) $(node_pid 2) $(node_pid 3)"; }
found() { sql "$1" "SELECT COUNT(*), COUNT(DISTINCT id), SUM(n) FROM d.$table WHERE MATCH (w) AGAINST ('apple' IN BOOLEAN MODE)" | xargs; }
# wrong_batches NODE: those whose word finds other rows than their own.
wrong_batches() {
    for i in $(seq "$batch"); do
        echo "SELECT $i FROM d.$table WHERE MATCH (w) AGAINST ('batch$i' IN BOOLEAN MODE)
            HAVING NOT COUNT(*) <=> (SELECT COUNT(*) FROM d.$table WHERE batch = $i) OR NOT SUM(batch <> $i) <=> 0;"
    done | client "$1" --skip-column-names
}
# cut_and_search UPDATES: after the cut, a new batch takes the next full-text ids.
cut_and_search() {
    must power_cut 1 2 3
    for i in 1 2 3; do node_launch "$i"; done
    for i in 1 2 3; do must node_wait "$i" 120; done
    : >"$LS_WORK/script"
    insert 50
    must client 1 d <"$LS_WORK/script"
    for i in 1 2 3; do
        expect_same "$table: node$i finds all rows" "$rows $rows $1" "$(found "$i")"
        expect_silent "  and each by its own words" wrong_batches "$i"
    done
}

log_mark 1 2 3
for flush in 1 0; do
    must begin "flush$flush" $flush
    for _ in {1..5}; do insert 20; done
    { echo "UPDATE $table SET n = n + 1 WHERE batch = 1;" && stop_all; } >>"$LS_WORK/script"
    must client 1 d <"$LS_WORK/script"
    cut_and_search 20
done

# A commit fills the index's cache, and a thread writes that meanwhile. The logs have the write-set by then.
must begin written 1
insert 10
insert 60000
client 1 d <"$LS_WORK/script" 2>/dev/null &
must client 1 d <<<"SET wsrep_sync_wait = 0, GLOBAL innodb_ft_aux_table = 'd/$table';
DELIMITER //
WHILE (SELECT value + 0 FROM information_schema.INNODB_FT_CONFIG WHERE \`key\` = 'synced_doc_id') < 100 DO DO SLEEP(0.001); END WHILE//
DELIMITER ;
$(stop_all)"
cut_and_search 0
ids=$(sql 1 "SET GLOBAL innodb_ft_aux_table = 'd/$table'; SELECT COUNT(*) FROM (SELECT doc_id FROM information_schema.INNODB_FT_INDEX_TABLE
    WHERE word = 'apple' UNION SELECT doc_id FROM information_schema.INNODB_FT_INDEX_CACHE WHERE word = 'apple') ids")
expect "the index has $ids ids for $rows rows, so it has outlasted the insert" test "$ids" -gt "$rows"
expect "no node has needed an SST" came_back_by_ist 1 2 3
