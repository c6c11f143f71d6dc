# The manual's steps for nodes that are stalled by a cause which stays: each takes an SST from the origin, and no commit is lost.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/apply_again.sh"
test_begin
must cluster_start_with_tmpdirs
must sql 1 "CREATE DATABASE t; CREATE TABLE t.b (id INT PRIMARY KEY, b LONGBLOB)"
must tables_equal "1 2 3" t.b
run_short "INSERT INTO t.b VALUES (1, $LARGE)" 2 3
must sql 1 "INSERT INTO t.b VALUES (2, 'later')"
for i in 2 3; do
    must wait_until 20 is_stalled $i
    must node_stop $i
    must rm "$(node_dir $i)/data/grastate.dat"
    expect "node $i starts without grastate.dat" node_start $i --wsrep-sst-donor=node1
    expect "  and has the origin's rows" tables_equal "1 $i" t.b
done
expect_same "no commit is discarded" 2 "$(sql 3 "SELECT COUNT(*) FROM t.b")"
expect "there was no vote" eval '! log_says 1 "initiates vote"'
