# Whatever keeps the writer's clients from committing, the writer moves after 3 s, and the connection to KILL is named.
# shellcheck shell=bash source=test/cluster/lib/keeps_writer.sh
. "$(dirname "$0")/lib/keeps_writer.sh"
# shellcheck source=test/cluster/lib/ctl.sh
. "$(dirname "$0")/lib/ctl.sh"
# shellcheck source=test/cluster/lib/ahead.sh
. "$(dirname "$0")/lib/ahead.sh"
[ "${PATCHES:-}" != no ] || test_skip "a node without patches sees no locks"
ahead_begin
proxied_cluster
runs() { [ "$(sql 1 "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE $1")" -gt 0 ]; }
id_of() { sql 1 "SELECT ID FROM information_schema.PROCESSLIST WHERE $1"; }
moved() { uses 2 || uses 3; }

# blocks CONNECTION: a client of node1 begins to wait now.
blocks() {
    sql 1 "INSERT INTO t.k VALUES (UUID())" &
    local waiter=$!
    expect "another node becomes the writer" wait_until 15 moved
    expect "for that reason" shows 2 lockstep_writer_reason "the clients of node1 could not commit"
    expect "and commits" through 3306 -e "INSERT INTO t.k VALUES (UUID())"
    expect "node1 fails its checks" wait_until 5 health_is 1 / 503
    expect "so that its clients reconnect" health_is 1 "/writer?drain=404" 503
    expect "status is not healthy" ctl_exits 1 1 status
    expect "and names the connection" ctl_said "KILL $1 "
    must sql 1 "KILL $(status 1 lockstep_commit_blocker)"
    expect "which frees the client" wait $waiter
    expect "and the node" wait_until 10 health_is 1 / 200
}

say "  a global read lock"
session_open lock 1
must session lock "FLUSH TABLES WITH READ LOCK"
sleep 4
expect "moves nothing while no client writes" uses 1
blocks "$(session lock "SELECT CONNECTION_ID()")"
sleep 3
expect "the writer does not return" moved

say "  a backup that blocks commits"
must make_writer 1
session_open stage 1
must session stage "BACKUP STAGE START; BACKUP STAGE BLOCK_COMMIT"
blocks "$(session stage "SELECT CONNECTION_ID()")"

say "  the same, behind a commit of another node"
must make_writer 1
session_open behind 1
must session behind "BACKUP STAGE START; BACKUP STAGE BLOCK_COMMIT"
must commits 2 1
blocks "$(session behind "SELECT CONNECTION_ID()")"

say "  a dump behind a long ALTER"
must make_writer 1
must rows_table m "$AHEAD_ROWS"
must ahead_column
slow 1
must ahead_launch 1 "ALTER TABLE t.m ADD INDEX (v)"
sql 1 "FLUSH TABLES WITH READ LOCK" 2>/dev/null &
must wait_until 10 runs "INFO LIKE 'FLUSH%' AND STATE LIKE 'Waiting%'"
blocks "$(id_of "INFO LIKE 'FLUSH%'")"
fast
expect "the ALTER ends" wait "$AHEAD_PID"

say "  a TRUNCATE behind a dump into a slow pipe"
must make_writer 1
must sql 1 "INSERT INTO t.l VALUES ('read')"
client 1 --quick -e "BEGIN; SELECT * FROM t.l; SELECT /* dump */ * FROM t.big, t.seq_1_to_1000" 2>/dev/null | while [ -d "$LS_WORK" ] && [ ! -e "$LS_WORK/enough" ]; do sleep 0.2; done &
must wait_until 10 runs "INFO LIKE 'SELECT%t.seq_1_to_1000' AND STATE = 'Writing to net'"
dump=$(id_of "INFO LIKE 'SELECT%t.seq_1_to_1000'")
sql 1 "TRUNCATE t.l" &
must wait_until 10 runs "INFO LIKE 'TRUNCATE%'"
blocks "$dump"
touch "$LS_WORK/enough"
expect "all nodes have the same rows" tables_equal "1 2 3" t.k t.l t.big
