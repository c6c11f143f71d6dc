# A node that is an asynchronous replica reads its position from InnoDB when it starts, before the write-set log has brought anything
# back. So it syncs InnoDB at each commit, and repeats none of its source's transactions after kill -9. The source, node3, is no member.
# shellcheck shell=bash source=test/cluster/lib/doctor.sh
. "$(dirname "$0")/lib/doctor.sh"
. "$(dirname "$0")/lib/binlog.sh"
test_begin
NODE_CNF=$'log-bin=bin\nlog-slave-updates\nserver-id=1\nwsrep-gtid-mode=ON\nwsrep-gtid-domain-id=7'
must cluster_start 2
must flush_rarely 1
must node_prepare 3
node_launch 3 --wsrep-on=OFF --wsrep-provider=none --server-id=33 --wsrep-gtid-mode=OFF --gtid-domain-id=3
answers() { sql 3 "DO 0" 2>/dev/null; }
must wait_until 60 answers
must sql 3 "SET sql_log_bin = 0; CREATE USER replica; GRANT REPLICATION SLAVE ON *.* TO replica"
must sql 1 "CHANGE MASTER TO MASTER_HOST='$(node_host 3)', MASTER_PORT=$(node_port 3), MASTER_USER='replica', MASTER_USE_GTID=slave_pos,
    MASTER_CONNECT_RETRY=1, MASTER_SSL=0, MASTER_SSL_VERIFY_SERVER_CERT=0; START SLAVE"
flushes() { [ "$(sql "$1" "SELECT @@innodb_flush_log_at_trx_commit")" = "$2" ]; }
expect "the replica syncs InnoDB" wait_until 10 flushes 1 1
expect "and says why" log_says 1 "is 1 now, because this node is an asynchronous replica"
expect "the other node does not" flushes 2 0
must examine 1
expect "doctor does not advise against it" no_finding double-sync

must sql 3 "CREATE DATABASE t; CREATE TABLE t.n (a INT)"
caught_up() { [ "$(sql 1 "SELECT MASTER_GTID_WAIT('$(sql 3 "SELECT @@gtid_binlog_pos")', 60)")" = 0 ]; }
yes "INSERT INTO t.n VALUES (1);" | head -n 500 | must client 3
must caught_up
node_kill 1
must node_start 1
must sql 1 "START SLAVE"
must sql 3 "INSERT INTO t.n VALUES (1)"
must caught_up
for i in 1 2; do expect_same "node$i has each row once" 501 "$(sql $i "SET wsrep_sync_wait = 1; SELECT COUNT(*) FROM t.n")"; done
