# At innodb_flush_log_at_trx_commit=1, an OK waits only for the appliers of nodes on which clients read. Monitoring, inserts and statements
# that have waited by wsrep_sync_wait do not count.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=scripts/lib/session.sh
. "$(dirname "$0")/../../scripts/lib/session.sh"
NODE_CNF="innodb-flush-log-at-trx-commit=1"
without_read_wait
test_begin
must with_plugin
must cluster_start 2
must sql 1 "CREATE DATABASE t; CREATE TABLE t.k (id SERIAL)"
restart() {
    must node_stop 2
    must node_start 2
}

# waits_are yes|no: of ten commits while node2 applies none. Those that have synced InnoDB for a late log never wait, and prove nothing.
waits_are() {
    local waits syncs
    sql 1 "INSERT INTO t.k VALUES ()" && is_silent session gate "LOCK TABLES t.k WRITE" || return 1
    waits=$(status 1 lockstep_applier_waits) syncs=$(status 1 lockstep_managed_syncs)
    yes "INSERT INTO t.k VALUES ();" | head -n 10 | client 1
    waits=$(($(status 1 lockstep_applier_waits) - waits)) syncs=$(($(status 1 lockstep_managed_syncs) - syncs))
    is_silent session gate "UNLOCK TABLES" && ((syncs < 10)) || return 1
    if [ "$1" = yes ]; then ((waits == 10 - syncs)); else ((waits == 0)); fi
}
commits_wait() {
    local code=0
    session_open gate 2 && wait_until 20 waits_are "$1" || code=1
    session_close gate
    return $code
}

must sql 1 "SELECT * FROM t.k"
must sql 2 "SHOW GLOBAL STATUS; SELECT 1; SELECT * FROM mysql.wsrep_cluster_members; SELECT * FROM information_schema.TABLES;
    BEGIN; INSERT INTO t.k VALUES (); COMMIT" >/dev/null
expect "no commit waits for a node that is monitored and takes inserts" commits_wait no
must sql 2 "SET wsrep_sync_wait = 1; SELECT * FROM t.k; BEGIN; DELETE FROM t.k WHERE id = 0; COMMIT;
    DELETE FROM t.k WHERE id = 0; SET wsrep_sync_wait = 3; DELETE FROM t.k WHERE id = 0" >/dev/null
expect "nor for one whose reads wait themselves" commits_wait no
must sql 2 "SELECT * FROM t.k" >/dev/null
expect "after any other query there, each does" commits_wait yes
restart
expect "a restart ends that" commits_wait no
must sql 2 "DELETE FROM t.k WHERE id = 0"
expect "a statement that looks for rows without a wait counts as a read" commits_wait yes
expect "all nodes have the same rows" tables_equal "1 2" t.k
