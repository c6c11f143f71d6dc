# A node without patches takes no writes until it has log_bin. With the lines that it names,
# no rolled-back row reaches another node. It does not stream.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/ctl.sh"
profile_without binlog "the nodes begin without one"
test_begin
node_options "server.patches=no"
must with_plugin
LS_NO_BINLOG=yes must cluster_start 2
restart_with() { node_stop "$1" && LS_NO_BINLOG=yes NODE_CNF=$NODE_CNF$'\n'$2 node_configure "$1" && node_start "$1"; }

advice=$(sed -n 's/.*takes no writes.* under \[mysqld\]: //p' "$(node_log 1)" | tr ' ' '\n')
must is_value "$advice"
must restart_with 1 "$advice"
expect "a node with the lines that it has named takes writes" sql 1 "CREATE DATABASE t; USE t; CREATE TABLE a (id INT PRIMARY KEY, v TINYINT, s CHAR(200));
    INSERT INTO a SELECT seq, IF(seq = 2000, 127, 0), '' FROM seq_1_to_2000; CREATE TABLE b (id INT PRIMARY KEY)"
must tables_equal "1 2" t.a t.b

expect "a node without them refuses a write, and says what to add" grep -q "^ERROR 1180 .*takes no writes.*log_bin=" \
    <<<"$(sql 2 "INSERT INTO t.b VALUES (9)" 2>&1)"
expect "  also with a SELECT" refused 1180 2 "CREATE TABLE t.copy (PRIMARY KEY (id)) SELECT * FROM t.a"
expect_same "  and leaves nothing" "0 a b" "$(sql 2 "SELECT COUNT(*) FROM t.b; SHOW TABLES FROM t" | xargs)"
expect_same "it shows the obstacle" log_bin "$(status 2 lockstep_write_obstacle)"
ctl 2 status >"$LS_WORK/ctl.out" 2>"$LS_WORK/ctl.err"
expect "so does status" ctl_said "takes no writes"

forced() { client 1 --force <<<"$1" >/dev/null 2>&1 || true; }
forced "BEGIN; INSERT INTO t.b VALUES (1); UPDATE t.a SET v = v + 1; COMMIT"
expect "the rows of a failed statement reach no node" tables_equal "1 2" t.a t.b
forced "BEGIN; SELECT * FROM t.b; SAVEPOINT s; INSERT INTO t.b VALUES (2); ROLLBACK TO s; INSERT INTO t.b VALUES (3); COMMIT"
expect "nor do those of a ROLLBACK TO in a connection's first write" tables_equal "1 2" t.b
expect_same "  and the other rows do" "1 3" "$(sql 2 "SELECT id FROM t.b" | xargs)"

expect "a session cannot stream" refused 1231 1 "SET wsrep_trx_fragment_size = 1"
must restart_with 2 "$advice"$'\nwsrep_trx_fragment_size=1\nmax_binlog_cache_size=32768'
expect_same "the node turns off what its options ask for" "0 0" "$(sql 2 "SELECT @@wsrep_trx_fragment_size, @@wsrep_retry_autocommit" | xargs)"
must sql 1 "UPDATE t.a SET s = REPEAT('x', 200)"
expect "and its appliers have no limit" tables_equal "1 2" t.a
