# shellcheck shell=bash
# Transactions that the server begins or ends in the middle of a statement commit on all nodes.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE b (id INT PRIMARY KEY); CREATE TABLE o LIKE b; INSERT INTO o VALUES (1);
DELIMITER //
CREATE FUNCTION put(x INT) RETURNS INT DETERMINISTIC BEGIN INSERT INTO b VALUES (x); RETURN x; END//
CREATE PROCEDURE writes(x INT) INSERT INTO b VALUES (x + 100)//
CREATE PROCEDURE counts(x INT) BEGIN SELECT COUNT(*) INTO @n FROM b WHERE id = x; INSERT INTO b VALUES (x + 100 * @n); END//
CREATE PROCEDURE calls(x INT) CALL writes(put(x + 1))//"

# commits STATEMENTS IDS: they succeed, and leave these rows on both nodes.
commits() {
    local node
    must sql 1 "DELETE FROM t.b"
    expect "$1" sql 1 "USE t; $1"
    for node in 1 2; do
        expect_same "  on node$node" "$2" "$(sql $node "SET wsrep_sync_wait = 1; SELECT GROUP_CONCAT(id ORDER BY id) FROM t.b")"
    done
}

commits "CALL writes(put(5))" 5,105
commits "CALL counts(put(5))" 5,105
commits "BEGIN; CALL writes(put(5)); ROLLBACK; CALL writes(put(6))" 6,106
commits "PREPARE s FROM 'CALL writes(put(?))'; EXECUTE s USING 7" 7,107
if ! has_patches; then # no public function repairs these
    # is_refused STATEMENTS IDS: one of them is refused, and a client that goes on leaves these rows on both nodes.
    is_refused() {
        must sql 1 "DELETE FROM t.b"
        expect "$1 is refused" grep -q "^ERROR 1180 .*Without patches" <<<"$(client 1 --force t <<<"$1" 2>&1)"
        expect_same "  and the nodes are equal" "$2 $2" \
            "$(for node in 1 2; do sql $node "SET wsrep_sync_wait = 1; SELECT GROUP_CONCAT(id ORDER BY id) FROM t.b"; done | xargs)"
    }
    is_refused "SET @x = (SELECT MIN(id) FROM o), autocommit = 0; DO @@in_transaction; INSERT INTO b VALUES (1); COMMIT" 1
    commits "SET @x = (SELECT MIN(id) FROM o); SET autocommit = 0; INSERT INTO b VALUES (1); COMMIT" 1
    is_refused "CALL calls(put(5)); INSERT INTO b VALUES (1)" 1,5
    commits "SET @x = put(5); CALL calls(@x)" 5,6,106
    exit 0
fi
commits "SET @x = (SELECT MIN(id) FROM o), autocommit = 0; DO @@in_transaction; INSERT INTO b VALUES (1); COMMIT" 1
commits "SET @x = (SELECT MIN(id) FROM o FOR UPDATE), autocommit = 0; INSERT INTO b VALUES (1); ROLLBACK; INSERT INTO b VALUES (2); COMMIT" 2
commits "CALL calls(put(5))" 5,6,106
