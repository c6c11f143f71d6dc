# shellcheck shell=bash
# Each wait of a client ends at KILL, at a disconnect, and at a cycle with its own locks, with an error that is true.
# shellcheck source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
must cluster_start 2
must sql 1 "CREATE DATABASE w; USE w; CREATE TABLE t (id INT PRIMARY KEY, v INT); INSERT INTO t VALUES (1, 0), (2, 0);
    CREATE TABLE held (id INT PRIMARY KEY); CREATE TABLE held2 LIKE held;
    CREATE USER other@localhost; GRANT SELECT ON w.* TO other@localhost"
! has_patches || must sql 1 "USE w; CREATE SEQUENCE s1; CREATE SEQUENCE s2; CREATE SEQUENCE s3"
cases() { timeout 100 "$LS_ROOT/test/cluster/commits/wait_ends.py" "$1" "$(node_dir 1)/sock" "$(node_dir 2)/sock" "$(node_pid 1)"; }

expect "only the workers of a paused session read the paused state" cases workers
! has_patches || expect "and those of a session with LOCK TABLES only its tables" cases exports
expect "no error after a commit asks for a repetition" cases chain
expect "a wait for the appliers ends" cases exits
! has_patches || expect "a wait for the session's own lock ends" cases cycles
expect "the nodes are equal" tables_equal "1 2" w.t w.held
expect "a wait for the cluster ends, and says when quorum is lost" cases quorum
