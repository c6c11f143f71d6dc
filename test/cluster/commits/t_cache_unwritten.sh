# shellcheck shell=bash
# Without log_bin, a statement cannot write its row events, because tmpdir is full or a limit is reached. Its session's later writes reach all nodes.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
profile_without binlog "the fault is in the server's stand-in for a binary log"
test_begin
[ "${PATCHES:-}" != no ] || test_skip "a node without patches takes no writes without log_bin"
LS_DISK[tmp]=$LS_WORK/small
must mkdir "${LS_DISK[tmp]}"
must mount -t tmpfs -o size=8m,uid=mysql tmpfs "${LS_DISK[tmp]}"
NODE_CNF="tmpdir=${LS_DISK[tmp]}"
must cluster_start 2
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE a (n INT PRIMARY KEY, s VARCHAR(250)); INSERT INTO a SELECT seq, '' FROM seq_1_to_400;
    CREATE TABLE b (n INT PRIMARY KEY)"
must client 1 --delimiter=// -e "CREATE PROCEDURE t.tries() BEGIN DECLARE CONTINUE HANDLER FOR SQLEXCEPTION INSERT INTO t.b VALUES (3);
    UPDATE t.a SET s = REPEAT('z', 250); END"
fails() { grep -q ^ERROR <<<"$(session "$1" "$2")"; }

must session_open full 1
cat /dev/zero >"${LS_DISK[tmp]}/filler" 2>/dev/null
# The cache overflows at each point of a statement, the last one included.
for rows in {100..160..4} 400; do session full "UPDATE t.a SET s = REPEAT(CHAR(65 + $rows % 26), 250) LIMIT $rows"; done >"$LS_WORK/answers"
must rm "${LS_DISK[tmp]}/filler"
# MariaDB 11.8 has the cache's file in the data directory, so only the limit below ends a statement there.
[[ $(sql 1 "SELECT VERSION()") != 10.* ]] || must grep -q "No space left" "$LS_WORK/answers"
expect_same "a full tmpdir leaves no transaction open" 0 "$(session full "SELECT @@in_transaction")"
must is_silent session full "INSERT INTO t.b VALUES (1)"
expect "  and the nodes are equal after the next write" tables_equal "1 2" t.a t.b

must sql 1 "SET GLOBAL max_binlog_cache_size = 32768"
must session_open limited 1
must fails limited "UPDATE t.a SET s = REPEAT('y', 250)"
must is_silent session limited "INSERT INTO t.b VALUES (2)"
expect "so they are after max_binlog_cache_size" tables_equal "1 2" t.a t.b
session limited "CALL t.tries()" >/dev/null
must is_silent session limited "INSERT INTO t.b VALUES (5)"
expect "  also in a procedure with a handler" tables_equal "1 2" t.a t.b

must is_silent session limited "BEGIN; INSERT INTO t.b VALUES (4)"
must fails limited "UPDATE t.a SET s = REPEAT('x', 250)"
must is_silent session limited "COMMIT"
expect "a transaction's earlier rows are on all nodes or on none" tables_equal "1 2" t.a t.b
