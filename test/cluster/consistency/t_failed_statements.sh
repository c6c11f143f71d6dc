# A statement that fails or is rolled back leaves the same on all nodes: in an import without checks, and in CREATE TABLE ... SELECT
# whose function has written. Each statement of a query has its own time.
# shellcheck shell=bash source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
[ "${PATCHES:-}" != no ] || test_skip "a node without patches does not see these statements"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE t"
session_open a 1
on_both() { [ "$(run 1 "$1")" = "$2" ] && [ "$(run 2 "SET wsrep_sync_wait = 15; $1")" = "$2" ]; }
fails_with() { session a "$2" | tee "$LS_WORK/answer" | grep -q "^ERROR $1" || { cat "$LS_WORK/answer" && false; }; }

must is_silent session a "USE t; CREATE TABLE dump (id INT PRIMARY KEY); SET unique_checks = 0, foreign_key_checks = 0, autocommit = 0"
expect "an import's first statement gets its own error" fails_with 1048 "INSERT INTO dump VALUES (NULL)"
must is_silent session a "INSERT INTO dump VALUES (1), (2)"
expect "a later failure says that the transaction is gone" fails_with 1213 "INSERT INTO dump VALUES (3), (3)"
must is_silent session a "INSERT INTO dump VALUES (4); COMMIT"
expect "  and it is, on all nodes" on_both "SELECT GROUP_CONCAT(id) FROM dump" 4
must run 1 "CREATE TABLE late LIKE dump"
expect "a duplicate in an empty table fails, on MariaDB 11.8 only at the statement's end" fails_with "[0-9]" "INSERT INTO late VALUES (1), (1)"
must is_silent session a "INSERT INTO late VALUES (2); COMMIT"
expect "  and reaches no node" on_both "SELECT GROUP_CONCAT(id) FROM late" 2
must is_silent session a "SET unique_checks = 1; INSERT INTO dump VALUES (5)"
expect "with one check on, only the statement fails" fails_with 1062 "INSERT INTO dump VALUES (6), (6)"
must is_silent session a "COMMIT; SET foreign_key_checks = 1, autocommit = 1"
expect "  on all nodes" on_both "SELECT GROUP_CONCAT(id) FROM dump" 4,5

must run 1 "CREATE TABLE calls (id INT PRIMARY KEY, n INT); INSERT INTO calls VALUES (1, 0); SET GLOBAL log_bin_trust_function_creators = 1"
must sql 1 "DELIMITER //
    CREATE FUNCTION t.f (i INT) RETURNS INT BEGIN UPDATE t.calls SET n = n + 1; RETURN i; END//"
for options in "" "PARTITION BY HASH (id) PARTITIONS 2"; do
    for autocommit in 0 1; do
        expect "CREATE TABLE $options ... SELECT fails under autocommit=$autocommit" fails_with 4025 \
            "SET autocommit = $autocommit; CREATE TABLE made (id INT PRIMARY KEY CHECK (id < 3)) $options SELECT f(seq) AS id FROM seq_1_to_4; COMMIT"
        expect "  and no node has the function's writes" on_both "SELECT n FROM calls" 0
    done
done
sleeper() { sql 1 "SELECT ID FROM information_schema.PROCESSLIST WHERE STATE = 'User sleep'" | grep .; }
session_send a "CREATE TABLE made (id INT PRIMARY KEY) SELECT f(seq) + SLEEP(IF(seq = 3, 60, 0)) AS id FROM seq_1_to_4"
must wait_until 30 sleeper
must sql 1 "KILL QUERY $(sleeper)"
session_answer a >/dev/null
expect "nor after a KILL" on_both "SELECT n FROM calls" 0
must is_silent session a "CREATE TABLE made (id INT PRIMARY KEY) SELECT f(seq) AS id FROM seq_1_to_4"
expect "all nodes have them after a success" on_both "SELECT CONCAT(n, (SELECT COUNT(*) FROM made)) FROM calls" 44

must run 1 "CREATE TABLE times (id INT PRIMARY KEY, at DATETIME(6), also DATETIME(6));
    CREATE TRIGGER stamp BEFORE INSERT ON times FOR EACH ROW SET NEW.also = (SELECT NOW(6) FROM calls)"
in_one_query() { sql 1 "DELIMITER //
    USE t// $1//"; }
must in_one_query "INSERT INTO times (id, at) VALUES (1, NOW(6)); DO SLEEP(0.3); INSERT INTO times (id, at) VALUES (2, NOW(6))"
expect "each statement of a query has its own time" on_both "SELECT TIMESTAMPDIFF(MICROSECOND, MIN(at), MAX(at)) >= 300000 FROM times" 1
expect "  which its trigger shares" on_both "SELECT SUM(at = also) FROM times" 2
must in_one_query "SET timestamp = 86400, time_zone = '+00:00'; DO 0; INSERT INTO times (id, at) VALUES (3, NOW(6))"
expect "  unless the session has set one" on_both "SELECT at FROM times WHERE id = 3" "1970-01-02 00:00:00.000000"
