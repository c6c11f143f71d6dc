# shellcheck shell=bash
# A commit or DDL that waits for flow control ends at KILL and at a disconnect.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE w; CREATE TABLE w.t (id INT PRIMARY KEY, v INT); INSERT INTO w.t VALUES (2, 0); CREATE TABLE w.held LIKE w.t"

expect "each wait ends" timeout 100 "$LS_ROOT/test/cluster/commits/wait_ends.py" flow "$(node_dir 1)/sock" "$(node_dir 2)/sock"
expect "the nodes are equal" tables_equal "1 2" w.t w.held
