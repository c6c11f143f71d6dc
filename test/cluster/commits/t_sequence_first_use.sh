# An autocommit write that is the first to open a sequence reaches the other node, although it does not write the sequence's row.
# shellcheck shell=bash source=test/cluster/lib/transparent.sh
. "$(dirname "$0")/lib/transparent.sh"
without_switch
needs_patches "way to commit such a write; it refuses it, as the test unpatched shows"
test_begin
must with_plugin
must cluster_start 2
must sql 1 "CREATE DATABASE h; USE h; CREATE SEQUENCE s INCREMENT BY 0; CREATE TABLE p (id INT PRIMARY KEY, v BIGINT);
    CREATE TABLE t (id INT PRIMARY KEY, v BIGINT DEFAULT NEXTVAL(s)); CREATE TABLE g (id INT PRIMARY KEY, v BIGINT);
    CREATE TRIGGER g BEFORE INSERT ON g FOR EACH ROW SET NEW.v = IFNULL(NEW.v, NEXTVAL(s))"
rows() { sql "$1" "SET wsrep_sync_wait = 1; USE h; SELECT * FROM t UNION ALL SELECT * FROM p UNION ALL SELECT * FROM g" | xargs; }

first_uses() {
    local statement
    while read -r statement; do
        must sql 1 "FLUSH LOCAL TABLES"
        must sql 1 "USE h; $statement" >/dev/null
        expect_same "$1: $statement" "$(rows 1)" "$(rows 2)"
    done <<'SQL'
INSERT INTO t VALUES (1, 5), (2, 5)
INSERT INTO t (id) VALUES (3) RETURNING v
REPLACE INTO p VALUES (1, IF(RAND() > 2, NEXTVAL(s), 1))
INSERT INTO p SELECT 2, start_value FROM s
INSERT INTO g VALUES (1, 5)
UPDATE p SET v = IFNULL(LASTVAL(s), 7)
DELETE FROM p WHERE id = IFNULL(LASTVAL(s), 1)
SET wsrep_trx_fragment_size = 1; INSERT INTO t VALUES (4, 5), (5, 5)
SQL
    must sql 1 "USE h; TRUNCATE t; TRUNCATE p; TRUNCATE g"
}
first_uses "without cluster.transparent"
must transparent_set yes 1 2
first_uses "with cluster.transparent"
