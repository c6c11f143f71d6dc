# Without patches an applier waits for the space and the files that it needs, and its node stays a member.
# shellcheck shell=bash source=test/cluster/lib.sh
export LOCKSTEP_SERVER_PATCHES=no
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/apply_again.sh"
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

# ---- a fault that no check before the attempt finds ----
hide_table() { sql "$1" "FLUSH LOCAL TABLES t.k" && chmod 0 "$(node_dir "$1")/data/t/k.frm"; }
show_table() { chmod 660 "$(node_dir "$1")/data/t/k.frm"; }
has_position() { ! grep -q "^uuid: *00000000-" "$(node_dir "$1")/data/grastate.dat"; }
log_mark 2 3
for i in 2 3; do must hide_table $i; done
must sql 1 "INSERT INTO t.k VALUES (2)"
for i in 2 3; do must wait_until 30 log_adds $i "It is applied again"; done
must show_table 3
expect "a node applies the write-set again" tables_equal "1 3" t.k
expect "  and has its position back" wait_until 30 has_position 3
node_kill 2
must show_table 2
must node_start 2
expect "a node that crashes before gets the row too" tables_equal "1 2 3" t.k

log_mark 3
must chmod a-w "$(node_dir 3)/data/t"
is_not_executed() { sql 3 "$1" 2>&1 | grep "^ERROR 1180 .*Not executed on any node.*may not write" >/dev/null; }
expect "an origin refuses DDL that it could not write" is_not_executed "CREATE VIEW t.v AS SELECT 1"
must sql 1 "CREATE VIEW t.v AS SELECT 1; CREATE TABLE t.later LIKE t.k; INSERT INTO t.later VALUES (1)"
expect "DDL waits for its directory" wait_until 30 log_adds 3 "may not write in"
must chmod u+w "$(node_dir 3)/data/t"
expect "  and then runs" tables_equal "1 2 3" t.later
expect "  on a node that has never left" eval '! log_says 3 "Inconsistency detected"'
