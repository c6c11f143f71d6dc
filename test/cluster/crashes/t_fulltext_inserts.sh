# Inserts into a table with a full-text index, and updates of its other columns, commit without InnoDB's sync. After power cuts, MATCH
# finds each row once and by its own words only, also if the cut follows a commit in which InnoDB has written its full-text cache.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# One writer and one applier, because a second one can hide rows on any server (limits_fulltext).
NODE_CNF="innodb-ft-cache-size=1600000
wsrep-slave-threads=1"
test_begin
must cluster_start_on_disks 3 700
must sql 1 "CREATE DATABASE d; CREATE TABLE d.doc (id INT AUTO_INCREMENT PRIMARY KEY, batch INT, n INT DEFAULT 0, w TEXT, FULLTEXT (w))"

rows=0 batch=0
# insert COUNT: prints the statement for the next batch, whose rows have its own word.
insert() {
    batch=$((batch + 1)) rows=$((rows + $1))
    echo "INSERT INTO doc (batch, w) SELECT $batch, CONCAT('apple batch$batch ', MD5(CONCAT($batch, '-', seq))) FROM seq_1_to_$1;"
}
found() { sql "$1" "SELECT COUNT(*), COUNT(DISTINCT id), SUM(n) FROM d.doc WHERE MATCH (w) AGAINST ('apple' IN BOOLEAN MODE)" | xargs; }
# wrong_batches NODE: those whose word finds other rows than their own.
wrong_batches() {
    for i in $(seq "$batch"); do
        echo "SELECT $i FROM d.doc WHERE MATCH (w) AGAINST ('batch$i' IN BOOLEAN MODE)
            HAVING NOT COUNT(*) <=> (SELECT COUNT(*) FROM d.doc WHERE batch = $i) OR NOT SUM(batch <> $i) <=> 0;"
    done | client "$1" --skip-column-names
}

round=0
log_mark 1 2 3
for flush in 1 0; do
    for last in 1 3000 9000; do # the cache is written not at all, in the background, or by the commit
        round=$((round + 1))
        for i in 1 2 3; do must sql "$i" "SET GLOBAL innodb_flush_log_at_trx_commit = $flush"; done
        {
            for _ in {1..5}; do insert 20; done
            echo "UPDATE doc SET n = n + 1 WHERE batch = 1;"
            insert $last
            echo "system kill -STOP $(node_pid 1) $(node_pid 2) $(node_pid 3)"
        } >"$LS_WORK/round.sql"
        must client 1 d <"$LS_WORK/round.sql"
        must power_cut 1 2 3
        for i in 1 2 3; do node_launch "$i"; done
        for i in 1 2 3; do must node_wait "$i" 120; done
        insert 50 >"$LS_WORK/round.sql"
        must client 1 d <"$LS_WORK/round.sql"
        for i in 1 2 3; do
            expect_same "flush $flush, $last rows: node$i finds all rows" "$rows $rows $((20 * round))" "$(found "$i")"
            expect_silent "  and each by its own words" wrong_batches "$i"
        done
    done
done
expect "no node has needed an SST" came_back_by_ist 1 2 3

has_ids_without_rows() {
    local i ids
    for i in 1 2 3; do
        ids=$(sql "$i" "SET GLOBAL innodb_ft_aux_table = 'd/doc'; SELECT COUNT(*) FROM (SELECT doc_id FROM information_schema.INNODB_FT_INDEX_TABLE
            WHERE word = 'apple' UNION SELECT doc_id FROM information_schema.INNODB_FT_INDEX_CACHE WHERE word = 'apple') ids")
        [ "${ids:-0}" -le "$rows" ] || return 0
    done
    return 1
}
expect "an index has outlasted an insert that InnoDB had lost" has_ids_without_rows
