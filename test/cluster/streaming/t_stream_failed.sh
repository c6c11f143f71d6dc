# A statement that fails in a streaming transaction leaves nothing on any node, whatever has sent its rows and whatever ends it.
# Node 1 has no binary log and node 2 has one, because the server keeps row events differently.
# shellcheck shell=bash source=test/cluster/lib/streams.sh
. "$(dirname "$0")/lib/streams.sh"
test_begin
must cluster_prepare 2
NODE_CNF="$NODE_CNF
log-bin
log-slave-updates" node_configure 2
must cluster_launch
must streams_table
must client 1 --delimiter=/ -e "USE t/
    CREATE TABLE a (id INT PRIMARY KEY, v INT NOT NULL DEFAULT 0, b BLOB)/
    CREATE TABLE audit (id INT, v INT, PRIMARY KEY (id, v))/
    CREATE TABLE plain (id INT PRIMARY KEY, v INT NOT NULL DEFAULT 0)/
    CREATE TRIGGER inserted AFTER INSERT ON a FOR EACH ROW BEGIN
        INSERT INTO audit VALUES (NEW.id, NEW.v);
        IF NEW.v = -1 THEN SIGNAL SQLSTATE '45000'; END IF;
    END/
    CREATE TRIGGER updated BEFORE UPDATE ON a FOR EACH ROW SET @changed = NEW.id/
    CREATE FUNCTION noted(i INT) RETURNS INT DETERMINISTIC BEGIN INSERT INTO audit VALUES (i, 7); RETURN i; END/
    CREATE FUNCTION undone(i INT) RETURNS INT DETERMINISTIC BEGIN
        SAVEPOINT f; INSERT INTO audit VALUES (i, 8); ROLLBACK TO f; RETURN i;
    END/
    CREATE FUNCTION saved(i INT) RETURNS INT DETERMINISTIC BEGIN SAVEPOINT f; RETURN i; END/
    CREATE PROCEDURE handled() BEGIN
        DECLARE CONTINUE HANDLER FOR 1062 SET @handled = 1;
        INSERT INTO a (id) VALUES (101), (102), (1);
        INSERT INTO a (id) VALUES (11);
    END/"

reset() {
    must sql "$node" "SET wsrep_sync_wait = 15; DELETE FROM t.a; DELETE FROM t.audit; DELETE FROM t.plain;
        INSERT INTO t.a (id) VALUES (1), (2), (3); INSERT INTO t.plain (id) VALUES (1), (2), (3)"
}

# What a failed statement writes has an id or a value above 100. The transaction's first statement writes row 10.
outcome() {
    sql "$1" "SET wsrep_sync_wait = 15; SET @all = (SELECT CONCAT_WS(' ',
            (SELECT GROUP_CONCAT(id, ':', v ORDER BY id) FROM t.a), (SELECT GROUP_CONCAT(id, ':', v ORDER BY id, v) FROM t.audit),
            (SELECT GROUP_CONCAT(id, ':', v ORDER BY id) FROM t.plain)));
        SELECT IF(@all REGEXP '[0-9]{3}', 'leftovers', IF(@all LIKE '%,10:%', 'committed', 'absent')), MD5(@all)"
}

# judge WHAT: by the answers that the client has got.
judge() {
    local wanted=committed here there
    if grep -qE '^ERROR (1213|1180) ' "$LS_WORK/answers"; then wanted=absent; fi
    [ "${MUST_COMMIT:-}" != yes ] || wanted=committed
    here=$(outcome "$node")
    there=$(outcome $((3 - node)))
    expect_same "node$node, $size $unit: $1" "$wanted, equal" "${here%%[[:space:]]*}, $([ "$here" = "$there" ] && echo equal)"
}

opening() { echo "USE t; SET wsrep_trx_fragment_unit = '$unit', wsrep_trx_fragment_size = $size; BEGIN; ${FIRST:-INSERT INTO plain VALUES (10, 0)}"; }

# try WHAT STATEMENT...
try() {
    reset
    printf '%s;\n' "$(opening)" "${@:2}" COMMIT | client "$node" --batch --force >"$LS_WORK/answers" 2>&1
    judge "$1"
}

sleeper() { sql "$node" "SELECT id FROM information_schema.processlist WHERE state = 'User sleep'" | grep .; }
killed() {
    local writer
    reset
    printf '%s;\n' "$(opening)" "INSERT INTO a (id, v) VALUES (101, 0), (102, 0), (103, SLEEP(50)), (104, 0)" COMMIT |
        client "$node" --batch --force >"$LS_WORK/answers" 2>&1 &
    writer=$!
    must wait_until 30 sleeper >/dev/null
    must sql "$node" "KILL QUERY $(sleeper)"
    wait "$writer"
    judge "KILL QUERY"
}

timed_out() {
    reset
    session_open holder "$node"
    must answers holder "BEGIN; INSERT INTO t.a (id) VALUES (50)"
    printf '%s;\n' "$(opening)" "SET innodb_lock_wait_timeout = 0" "INSERT INTO a (id) VALUES (101), (102), (50)" COMMIT |
        client "$node" --batch --force >"$LS_WORK/answers" 2>&1
    session_close holder
    judge "a lock wait time-out"
}

failing="INSERT INTO a (id) VALUES (101), (102), (1)"
for setting in "1 rows 1" "2 bytes 1" "1 statements 1" "2 rows 3"; do
    read -r node unit size <<<"$setting"
    try "a trigger" "$failing"
    try "more rows follow" "$failing" "SET wsrep_trx_fragment_size = 100000" "INSERT INTO a (id) SELECT seq FROM seq_20_to_60"
    try "rows beyond the cache's memory" "INSERT INTO a (id, b) VALUES (101, REPEAT('x', 60000)), (102, REPEAT('y', 60000)), (1, '')"
    try "SIGNAL" "INSERT INTO a (id, v) VALUES (101, 0), (102, -1)"
    try "a function" "INSERT INTO plain (id) VALUES (noted(101)), (noted(102)), (noted(1))"
    try "two tables" "UPDATE a JOIN plain USING (id) SET a.v = 101, plain.v = IF(a.id = 3, 1e30, 101)"
    try "a handler" "CALL handled()"
    killed
    timed_out
    MUST_COMMIT=yes try "ROLLBACK TO SAVEPOINT" "SAVEPOINT s" "INSERT INTO a (id) VALUES (101), (102)" "ROLLBACK TO s" \
        "INSERT INTO a (id) VALUES (11)"
    try "a savepoint in a function" "DO undone(101)" "INSERT INTO a (id, b) VALUES (11, REPEAT('x', 60000)), (12, '')"
    FIRST="SELECT * FROM a" try "a savepoint before the first row" "SAVEPOINT s" "INSERT INTO a (id) VALUES (101), (102)" \
        "ROLLBACK TO s" "INSERT INTO a (id, b) VALUES (11, REPEAT('x', 60000))"
    MUST_COMMIT=yes try "a failure before anything is sent" "INSERT INTO plain (id) VALUES (1)" "INSERT INTO a (id) VALUES (11)"
done
unit=rows size=0
for node in 1 2; do
    try "a savepoint in the statement" "INSERT INTO plain (id) VALUES (101), (saved(102)), (saved(1))"
    MUST_COMMIT=yes try "a trigger" "$failing"
done
expect "the log names the cause" log_says 1 "has undone rows that were already replicated"
expect "no node has voted" eval "! any_log_says 'vote on'"
streams_are_over "1 2"
