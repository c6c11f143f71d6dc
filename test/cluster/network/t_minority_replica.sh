# A short network outage does not stop an asynchronous replica on the node that is cut off: the node refuses nothing
# while a replica runs. The source, node4, is no member, and logs statements.
# shellcheck shell=bash source=test/cluster/lib.sh
. "$(dirname "$0")/lib.sh"
test_begin
NODE_OPTIONS="evs.suspect_timeout=PT15S;"
must with_plugin
must spaces_make 4
must cluster_start 3
must node_prepare 4
node_launch 4 --wsrep-on=OFF --wsrep-provider=none --log-bin=bin --binlog-format=MIXED --server-id=44
answers() { sql 4 "DO 0" 2>/dev/null; }
must wait_until 60 answers
must sql 4 "SET sql_log_bin=0; CREATE USER replica; GRANT REPLICATION SLAVE ON *.* TO replica"
must keys_table 4 t.k
must sql 3 "CHANGE MASTER TO MASTER_HOST='$(node_host 4)', MASTER_PORT=$(node_port 4), MASTER_USER='replica',
    MASTER_SSL=0, MASTER_SSL_VERIFY_SERVER_CERT=0; START SLAVE"
has_rows() { [ "$(sql "$1" "SELECT COUNT(*) FROM t.k" 2>/dev/null)" = "$2" ]; }
must wait_until 60 has_rows 1 0
has_lost_quorum() { [ "$(status 3 lockstep_majority_heard)" = OFF ]; }
has_read() { client 3 -e 'SHOW SLAVE STATUS\G' | grep -q "Read_Master_Log_Pos: $(sql 4 "SHOW MASTER STATUS" | cut -f 2)\$"; }

must spaces_split 3 4
must wait_until 30 has_lost_quorum
sleep 3 # a replica that is not spared is refused from 2.4 s on
must sql 4 "INSERT INTO t.k VALUES ('one'); INSERT INTO t.k VALUES ('two')"
must wait_until 30 has_read
expect_same "the node of a replica stays ready" ON "$(status 3 wsrep_ready)"
must spaces_join
expect "the replica goes on" wait_until 60 has_rows 1 2
expect_same "without an error" ON "$(status 3 Slave_running)"

must sql 3 "STOP SLAVE"
must spaces_split 3 4
expect "without a replica the node refuses statements" wait_until 30 log_says 3 "has lost quorum: new statements"
must spaces_join
