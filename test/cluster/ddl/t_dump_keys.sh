# A dump's DISABLE KEYS and ENABLE KEYS of an InnoDB table take no seqno, and get the answers of a single server.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
needs_patches "hook for ALTER TABLE"
profile_without binlog "it gets these statements, as ddl_clearance shows"
profile_without schema "its event writes meanwhile"
test_begin
node_options "cluster.other_engines=keep"
must cluster_start 2
must sql 1 "CREATE DATABASE d; USE d; CREATE TABLE t (i INT PRIMARY KEY, k INT, KEY (k)); CREATE TABLE bare (i INT);
    CREATE TABLE uniq (i INT PRIMARY KEY, u INT UNIQUE, h TEXT UNIQUE); CREATE TABLE id (i INT AUTO_INCREMENT, KEY (i));
    CREATE TABLE ids (i INT AUTO_INCREMENT, k INT, KEY (i), KEY (i, k)); CREATE TABLE words (i INT PRIMARY KEY, w TEXT, FULLTEXT (w));
    CREATE TABLE parts (i INT PRIMARY KEY, k INT, KEY (k)) PARTITION BY HASH (i) PARTITIONS 2;
    CREATE TABLE past (i INT PRIMARY KEY, k INT, KEY (k)) WITH SYSTEM VERSIONING;
    CREATE TABLE isam (i INT PRIMARY KEY, k INT, KEY (k)) ENGINE=MyISAM; CREATE VIEW v AS SELECT * FROM t;
    CREATE PROCEDURE p() ALTER TABLE t ENABLE KEYS;
    CREATE USER owner@localhost, reader@localhost; GRANT ALL ON d.* TO owner@localhost; GRANT SELECT, LOCK TABLES ON d.* TO reader@localhost"

# With any provider, the server lists the error of a table that it cannot open twice.
answers() {
    printf '%s;\n' "${@:2}" | client 1 --user="$1" --force --comments -vvv --show-warnings d 2>&1 |
        sed -E 's/ \([0-9.]+ sec\)//; /^Error \(Code 1100\)/d'
}
# as_alone SEQNOS USER STATEMENT...: the server answers the same with wsrep_on=OFF, where no hook acts.
as_alone() {
    local before alone found
    must sql 1 "SET GLOBAL wsrep_on = OFF"
    alone=$(answers "${@:2}")
    must sql 1 "SET GLOBAL wsrep_on = ON"
    before=$(status 1 wsrep_last_committed)
    found=$(answers "${@:2}")
    expect_same "$2: ${*:3}" "$alone" "$found"
    [ "$1" = any ] || expect_same "  takes $1 seqnos" "$1" $(($(status 1 wsrep_last_committed) - before))
}
for table in t bare uniq id ids words parts past; do
    as_alone 0 owner "LOCK TABLES $table WRITE" "/*!40000 ALTER TABLE \`$table\` DISABLE KEYS */" "SELECT ROW_COUNT(), @@warning_count" \
        "/*!40000 ALTER TABLE d.$table ENABLE KEYS */"
done
expect "the note is among those answers" grep -q "^Note (Code 1031)" <(answers owner "LOCK TABLES t WRITE" "ALTER TABLE t DISABLE KEYS")
as_alone 0 root "SET lc_messages = de_DE" "LOCK TABLES t WRITE" "ALTER TABLE t ENABLE KEYS" "SET sql_notes = 0" "ALTER TABLE t ENABLE KEYS"
as_alone 0 root "PREPARE s FROM 'ALTER TABLE t DISABLE KEYS'" "LOCK TABLES t WRITE" "EXECUTE s" "EXECUTE s" "CALL p()"
as_alone 0 reader "LOCK TABLES t WRITE" "ALTER TABLE t DISABLE KEYS"
as_alone 0 root "LOCK TABLES t WRITE" "SET SESSION TRANSACTION READ ONLY" "ALTER TABLE t DISABLE KEYS"
as_alone any root "LOCK TABLES t READ" "ALTER TABLE t DISABLE KEYS" "ALTER TABLE bare DISABLE KEYS"
as_alone any root "LOCK TABLES t AS other WRITE" "ALTER TABLE t DISABLE KEYS"
as_alone any root "LOCK TABLES v WRITE" "ALTER TABLE v DISABLE KEYS" "ALTER TABLE t DISABLE KEYS"
as_alone any root "LOCK TABLES t WRITE" "ALTER ONLINE TABLE t DISABLE KEYS"
as_alone 1 root "ALTER TABLE t DISABLE KEYS"
as_alone 1 root "LOCK TABLES isam WRITE" "ALTER TABLE isam DISABLE KEYS"
expect "  and disables the keys of MyISAM on the other node" grep -q disabled <(sql 2 "SET wsrep_sync_wait = 15; SHOW INDEX FROM d.isam")

must sql 1 "SET autocommit = 0; LOCK TABLES d.t WRITE; INSERT INTO d.t VALUES (1, 1); ALTER TABLE d.t ENABLE KEYS; ROLLBACK"
expect_same "it commits the open transaction" 1 "$(sql 2 "SELECT COUNT(*) FROM d.t")"
expect "the nodes are equal" tables_equal "1 2" d.t
expect "  and in the cluster" cluster_has_size 1 2
