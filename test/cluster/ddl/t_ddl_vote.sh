# A statement that changes the schema fails on one server only. With wsrep_ignore_apply_errors=3, as docs/quickstart.md has it,
# that server leaves; with the server's default the difference would stay and nobody would hear of it.
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 3
must sql 1 "CREATE DATABASE d"
out() { [ "$(status "$1" wsrep_cluster_status)" = Disconnected ]; }
expect "one that fails everywhere is no difference" refused 1050 1 "CREATE TABLE d.a (i INT); CREATE TABLE d.a (i INT)"
must sql 3 "SET SESSION wsrep_on=OFF; CREATE TABLE d.t (other INT)"
must sql 1 "CREATE TABLE d.t (i INT PRIMARY KEY)"
expect "who has another table of that name leaves" wait_until 20 out 3
expect "and says why" log_says 3 'failed on this node, but not on a majority'
expect "the others go on" sql 2 "INSERT INTO d.t VALUES (1)"
must node_stop 3
must node_start 3
expect "with a copy it is back" tables_equal "1 2 3" d.t

# What was ordered while it was dead cannot have run there before.
must sql 3 "SET SESSION wsrep_on=OFF; CREATE TABLE d.u (other INT)"
must node_kill 3
must sql 1 "CREATE TABLE d.u (i INT PRIMARY KEY)"
log_mark 3
node_launch 3
expect "neither does one that was killed keep its own" wait_until 60 log_adds 3 'failed on this node, but not on a majority'
must node_stop 3
must node_start 3
expect "but gets a copy" tables_equal "1 2 3" d.u
