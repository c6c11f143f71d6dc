# Appliers take a backlog of small write-sets in groups, with the same rows and GTIDs as singly, and readers see only prefixes of the log.
# shellcheck shell=bash source=test/cluster/lib/groups.sh
. "$(dirname "$0")/lib/groups.sh"
needs_groups
test_begin
must groups_cluster
must sql 1 "CREATE TABLE t.a (id INT PRIMARY KEY, u INT UNIQUE, n INT DEFAULT 0, b BLOB); CREATE TABLE t.ids (id INT PRIMARY KEY);
    CREATE TABLE t.parent (id INT PRIMARY KEY, n INT DEFAULT 0);
    CREATE TABLE t.child (id INT PRIMARY KEY, p INT, FOREIGN KEY (p) REFERENCES t.parent (id) ON DELETE CASCADE);
    INSERT INTO t.a (id) VALUES (0)"

# Rows that a group writes several times, unique values that move, and between them what must go alone.
mixed() {
    local i
    for i in $(seq "$1" "$2"); do
        echo "INSERT INTO t.a (id, u, b) VALUES ($i, $i, REPEAT('x', $i * 9)); UPDATE t.a SET n = n + 1 WHERE id IN (0, $i);
            BEGIN; SAVEPOINT s; DELETE FROM t.a WHERE id = 0; ROLLBACK TO s; REPLACE INTO t.a (id, u) VALUES (-$i, $i); COMMIT;
            INSERT INTO t.a (id) VALUES ($i); INSERT INTO t.parent (id) VALUES ($i); INSERT INTO t.child VALUES ($i, $i);
            INSERT INTO t.parent (id) VALUES ($i) ON DUPLICATE KEY UPDATE n = 1;"
        ((i % 5)) || echo "SET STATEMENT foreign_key_checks = 0 FOR INSERT INTO t.ids (id) VALUES (-$i); DELETE FROM t.parent WHERE id = $i;"
    done
}
must hold 3
must client 1 < <(mixed 1 15)
must sql 1 "SET wsrep_sync_wait = 0; ALTER TABLE t.ids ADD n INT"
must sql 2 "SELECT n FROM t.ids" >/dev/null
must client 2 < <(mixed 16 30)
release 3
expect "the backlog is applied in groups" test "$(grouped 3)" -gt 30
expect "the rows are equal" tables_equal "1 2 3" t.a t.parent t.child t.ids
expect "and so are the GTIDs" gtids_equal 2 3

must sql 1 "DELETE FROM t.ids"
before=$(grouped 3)
must hold 3
must client 1 < <(inserts t.ids 1 300)
must session_open reader 3
session_send reader "SET wsrep_sync_wait = 0;
DELIMITER //
BEGIN NOT ATOMIC DECLARE n, top INT DEFAULT 0;
    WHILE n = top AND top < 300 DO SELECT COUNT(*), IFNULL(MAX(id), 0) INTO n, top FROM t.ids; END WHILE;
    SELECT n; END//
DELIMITER ;
DO 0"
release 3
expect_same "a reader sees only prefixes" 300 "$(session_answer reader)"
expect "of groups with savepoints" test "$(grouped 3)" -gt $((before + 30))
expect_same "no group has failed" 0 "$(status 3 lockstep_apply_failed_groups)"
