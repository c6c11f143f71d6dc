# A unique key USING HASH is as safe as any other: appliers keep the order of its values, and two nodes cannot both take one.
# shellcheck shell=bash source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
THREADS=4
test_begin
must cluster_start 3
must sql 1 "CREATE DATABASE t; CREATE TABLE t.site (id INT PRIMARY KEY);
    CREATE TABLE t.page (id SERIAL, site INT, n INT, url VARCHAR(1000) UNIQUE, title TEXT, UNIQUE (n, title),
        FOREIGN KEY (site) REFERENCES t.site (id) ON DELETE CASCADE) CHARSET utf8mb4"
must session_open lock 2
all_stay() { tables_equal "1 2 3" t.page && node_is_synced 1 && node_is_synced 2 && node_is_synced 3 && ! any_log_says "vote on"; }

# repeated SETTING STATEMENTS: node2 finds them all in its queue, and applies as many at once as it may.
repeated() {
    must session lock "BACKUP STAGE START; BACKUP STAGE BLOCK_COMMIT"
    { echo "$1;" && for ((i = 0; i < 150; i++)); do echo "$2;"; done; } | client 1 t
    must session lock "BACKUP STAGE END"
    all_stay
}
expect "a value is inserted and deleted" repeated "DO 0" "INSERT INTO page (url) VALUES ('a'); DELETE FROM page"
expect "it moves from row to row" repeated "DO 0" "INSERT INTO page (url) VALUES ('b'); UPDATE page SET url = UUID() WHERE url = 'b'"
expect "in the second such key" repeated "DO 0" "INSERT INTO page (n, title) VALUES (1, 'c'); DELETE FROM page WHERE n = 1"
expect "a foreign key deletes it" repeated "SET @n = 0" \
    "INSERT INTO site VALUES (@n := @n + 1); INSERT INTO page (site, url) VALUES (@n, 'd'); DELETE FROM site"
for image in MINIMAL NOBLOB; do
    expect "with binlog_row_image=$image" repeated "SET binlog_row_image = $image" \
        "INSERT INTO page (url) VALUES ('e'); DELETE FROM page WHERE url = 'e'"
done
expect "in fragments" repeated "SET wsrep_trx_fragment_size = 1" "INSERT INTO page (url) VALUES ('f'); DELETE FROM page WHERE url = 'f'"

# writers VALUE: each node inserts 300 values; $i counts them, and $node is its number. Generated ids would conflict too.
writers() {
    local node pids=()
    must run 1 "TRUNCATE page"
    for node in 1 2 3; do
        for ((i = 0; i < 300; i++)); do eval "echo \"INSERT INTO page (id, url) VALUES ($((3 * i + node)), $1);\""; done |
            client $node --force --init-command="SET wsrep_retry_autocommit = 0, wsrep_sync_wait = 0" t 2>"$LS_WORK/errors.$node" &
        pids+=($!)
    done
    wait "${pids[@]}"
    all_stay
}
# shellcheck disable=SC2016 # expanded for each row
expect "three nodes write the same values, in other spellings" writers "ELT(\$node, 'x\$i', 'X\$i', 'x\$i  ')"
expect_same "  and each is there once" 300 "$(run 1 "SELECT COUNT(*) FROM page")"
# The server's own check locks the gap around a hash, so an applier can still abort a client. Certification must not.
failures() { for node in 1 2 3; do status $node wsrep_local_cert_failures; done | xargs; }
before=$(failures)
# shellcheck disable=SC2016
expect "three nodes write different values" writers "SHA1('\$node \$i')"
expect_same "  which all pass certification" "$before" "$(failures)"
expect_same "  and each is there, unless its client was aborted" $((900 - $(cat "$LS_WORK"/errors.[123] | grep -c "^ERROR 1213"))) \
    "$(run 1 "SELECT COUNT(*) FROM page")"
