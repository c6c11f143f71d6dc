# The commit of a streamed transaction fails certification. It takes a GTID on no node, so later transactions have the same on all.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/lib/binlog.sh"
test_begin
NODE_CNF="$BINLOG_CNF
wsrep-slave-threads=1"
must cluster_start 2
must keys_table 1 t.k
must sql 1 "CREATE TABLE t.locked (a INT PRIMARY KEY)"
must tables_equal "1 2" t.locked

must session_open stream 1
must session_open lock 1
must session stream "SET wsrep_trx_fragment_unit = 'rows', wsrep_trx_fragment_size = 2;
    BEGIN; INSERT INTO t.k VALUES ('first'), ('fragment'); INSERT INTO t.k VALUES ('both')"
# The applier waits for the lock, so it cannot abort the stream before that has sent its commit.
must session lock "LOCK TABLES t.locked WRITE"
must sql 2 "INSERT INTO t.locked VALUES (1); INSERT INTO t.k VALUES ('both')"
session_send stream COMMIT
has_failed() { [ "$(status 1 wsrep_local_cert_failures)" = 1 ]; }
expect "the commit fails certification" wait_until 30 has_failed
must session lock "UNLOCK TABLES"
expect "its client gets error 1213" grep -q 1213 <(session_answer stream)

for i in 1 2; do must sql $i "INSERT INTO t.k VALUES ('later$i')"; done
binlogs_are_right "afterwards" 1 2
