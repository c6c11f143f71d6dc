# A migration that numbers rows gives the same rows by IST, on an asynchronous replica, in a restore, and after a crash of all nodes.
# The replica, node3, is no member.
# shellcheck shell=bash source=test/cluster/lib/prevent.sh
. "$(dirname "$0")/lib/prevent.sh"
# shellcheck source=test/cluster/lib/backup.sh
. "$(dirname "$0")/lib/backup.sh"
test_begin
NODE_CNF=$(printf '%s\n' log-bin=bin log-slave-updates wsrep-gtid-mode=ON wsrep-gtid-domain-id=7 server-id=1)
must cluster_start 2
must node_prepare 4
must node_start 4 # it shows that the orders differ while node2 is down
must node_prepare 3
node_launch 3 --wsrep-on=OFF --wsrep-provider=none --wsrep-gtid-mode=OFF --server-id=33 --gtid-strict-mode
answers() { sql 3 "DO 0" 2>/dev/null; }
must wait_until 60 answers
must sql 1 "CREATE USER replica; GRANT REPLICATION SLAVE ON *.* TO replica"
must sql 3 "SET GLOBAL gtid_slave_pos = '$(sql 1 "SELECT @@gtid_binlog_pos")';
    CHANGE MASTER TO MASTER_HOST='$(node_host 1)', MASTER_PORT=$(node_port 1), MASTER_USER='replica', MASTER_USE_GTID=slave_pos,
    MASTER_SSL=0, MASTER_SSL_VERIFY_SERVER_CERT=0; START SLAVE"
must sql 1 "CREATE DATABASE t"
must backs_up 0 1
must session_open first 1
must crossed words "(w CHAR(1))" "('a'), ('b')" "('A'), ('c')"
must counted wider
rows() { run "$1" "SELECT ${2:-*} FROM words; SELECT * FROM wider" 2>&1; }

must node_stop 2
expect "the client hears that RAND() differs on such a replica" grep -q "replica without Lockstep" \
    <<<"$(run 1 "ALTER TABLE words ADD id INT AUTO_INCREMENT PRIMARY KEY, ADD r DOUBLE DEFAULT (RAND()); SHOW WARNINGS")"
must run 1 "ALTER TABLE wider CHANGE id old_id INT NOT NULL, DROP PRIMARY KEY, ADD id BIGINT AUTO_INCREMENT PRIMARY KEY"
wanted=$(rows 1)
has_them() { [ "$(rows "$1")" = "$wanted" ]; }
log_mark 2
must node_start 2
expect "a node gets it by IST" came_back_by_ist 2
expect "  with the same rows" wait_until 30 has_them 2
expect_same "  and GTIDs" "$(sql 1 "SELECT @@gtid_binlog_pos")" "$(sql 2 "SELECT @@gtid_binlog_pos")"
has_numbers() { [ "$(rows 3 "w, id")" = "$(rows 1 "w, id")" ]; }
expect "the replica has the same numbers" wait_until 30 has_numbers

must node_stop 4
must archive_all 1
must restores_to 0 3 --to latest
must node_start 3 --wsrep-new-cluster
expect "a restore has the same rows" has_them 3
node_kill 3

must crossed large "(w CHAR(32))" "('a')" "('b')"
must run 1 "INSERT INTO large SELECT MD5(seq) FROM seq_1_to_100000"
must tables_equal "1 2" t.large
run 1 "ALTER TABLE large ADD id SERIAL" 2>/dev/null &
migration=$!
sorts() { [ "$(sql 1 "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE INFO LIKE 'SET%ALTER%ORDER BY%' AND STAGE > 0")" = 1 ]; }
until sorts; do must kill -0 "$migration"; done
node_kill 1
node_kill 2
wait "$migration"
node_launch 1
node_launch 2
must node_wait 1
must node_wait 2
expect "after a crash of all nodes in the sort, the statement can be repeated" run 2 "ALTER TABLE large ADD id SERIAL"
expect "  with equal rows" tables_equal "1 2" t.large t.words t.wider
expect_same "  and leaves no other column" 0 "$(definition 1 large | grep -c lockstep)"
