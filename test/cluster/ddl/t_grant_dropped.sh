# A GRANT on a routine that was dropped fails on all nodes, although its session or an applier still has the routine in its cache.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
needs_patches "way to empty a connection's cache of routines"
NODE_CNF="wsrep_slave_threads=1"
test_begin
must cluster_start 3
must sql 1 "CREATE DATABASE g; CREATE USER u"
must session_open admin 1
for kind in PROCEDURE FUNCTION; do
    grant="GRANT EXECUTE ON $kind g.r TO u"
    body="SELECT 1"
    [ $kind = PROCEDURE ] || body="RETURNS INT DETERMINISTIC RETURN 1"
    must sql 1 "CREATE $kind g.r() $body; $grant"
    must sql 2 "DROP $kind g.r"
    expect "the GRANT fails in a new session" grep -q "ERROR 1305" <<<"$(sql 1 "$grant" 2>&1)"
    must sql 1 "CREATE $kind g.r() $body"
    must session admin "$grant"
    must sql 2 "DROP $kind g.r"
    expect "and in one that has used the $kind" grep -q "ERROR 1305" <<<"$(session admin "$grant" 2>&1)"
done
must sql 1 "CREATE TABLE g.t (id INT PRIMARY KEY); INSERT INTO g.t VALUES (1)"
expect "all nodes have the same grants" tables_equal "1 2 3" g.t mysql.procs_priv
expect "and none has left" cluster_has_size 1 3
