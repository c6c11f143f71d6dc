# Without patches an applier waits for the space that the binary log's cache needs, and its node stays a member.
# shellcheck shell=bash source=test/cluster/lib.sh
export LOCKSTEP_SERVER_PATCHES=no
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/apply_again.sh"
test_begin
must cluster_start_with_tmpdirs
must sql 1 "CREATE DATABASE t; USE t; CREATE TABLE b (id INT PRIMARY KEY, b LONGBLOB); CREATE TABLE k (id INT PRIMARY KEY)"
must tables_equal "1 2 3" t.b t.k

run_short "INSERT INTO t.b VALUES (1, $LARGE)" 2 3
must sql 1 "INSERT INTO t.k VALUES (1)"
expect "status names the cause" eventually names_cause 2
must enlarge 3
expect "a node goes on when it has space" tables_equal "1 3" t.b t.k
expect "  and has not left" eval '! log_says 3 "Inconsistency detected"'

expect "a waiting node shuts down" node_stop 2
must enlarge 2
must unlink_caches 1 2 3
must node_start 2
expect "  and gets all rows" tables_equal "1 2 3" t.b t.k
