# shellcheck shell=bash
# A restore and an asynchronous replica get the converted tables of cluster.transparent. Only the restored cluster runs the events,
# and repeats none.
NODE_CNF="log-bin=bin
log-slave-updates"
# shellcheck source=test/cluster/transparent/events.sh
. "$(dirname "$0")/transparent/events.sh"
# shellcheck source=test/cluster/lib/backup.sh
. "$(dirname "$0")/lib/backup.sh"
node_options cluster.transparent=yes
profile_without schema "two clusters would each create it"
test_begin
must with_plugin
must cluster_start 1
must runs_table 1
must sql 1 "CREATE EVENT t.tick ON SCHEDULE EVERY 1 SECOND $(notes tick); CREATE EVENT t.rests ON SCHEDULE EVERY 1 SECOND DISABLE $(notes never)"
must next_runs 1 tick 1
must backs_up 0 1
must sql 1 "USE t; CREATE TABLE a (id INT PRIMARY KEY) ENGINE=MyISAM ROW_FORMAT=FIXED; INSERT INTO a VALUES (1);
    CREATE TABLE b ENGINE=MEMORY SELECT 1 id; CREATE TABLE c (g INT, id INT AUTO_INCREMENT, KEY (g, id)) ENGINE=MyISAM;
    CREATE EVENT daily ON SCHEDULE EVERY 1 DAY $(notes daily); CREATE EVENT once ON SCHEDULE AT NOW() $(notes once)"
must eventually has_run 1 daily node1
must eventually shows once gone 1
tables() { sql "$1" "USE t; SHOW CREATE TABLE a; SHOW CREATE TABLE b; SHOW CREATE TABLE c; CHECKSUM TABLE a, b"; }
expect_same "the tables are converted" "InnoDB InnoDB MyISAM" "$(tables 1 | grep -o 'ENGINE=[A-Za-z]*' | cut -d= -f2 | xargs)"

must archive_all 1
must restores_to 0 2 --to latest
must node_start 2 --wsrep-new-cluster
expect_same "a restore has the same tables" "$(tables 1)" "$(tables 2)"
expect_same "it runs the events" node2 "$(next_runs 2 tick 3)"
expect_same "but repeats none" "node1 node1 none" "$(for event in daily once never; do runs 2 $event; done | xargs)"
expect "and keeps their status" eval "shows daily ENABLED 2 && shows rests DISABLED 2"
must node_stop 2

must node_prepare 3
must node_start 3 --wsrep-new-cluster --wsrep-cluster-address=gcomm:// --wsrep-cluster-name=downstream --server-id=33 --wsrep-gtid-domain-id=33 --gtid-domain-id=34
must sql 1 "SET sql_log_bin = 0; CREATE USER feed@'%' IDENTIFIED BY 'feed'; GRANT REPLICATION SLAVE ON *.* TO feed@'%'"
must sql 3 "CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = $(node_port 1), MASTER_USER = 'feed', MASTER_PASSWORD = 'feed',
    MASTER_USE_GTID = no, MASTER_LOG_FILE = '$(sql 1 "SHOW BINARY LOGS" | head -n 1 | cut -f1)', MASTER_LOG_POS = 4; START SLAVE"
expect "a cluster that replicates from it catches up" eventually has_runs 3 tick "$(run_count 1 tick)"
expect_same "it has the same tables" "$(tables 1)" "$(tables 3)"
expect_same "and runs no event of its primary" node1 "$(next_runs 3 tick 4)"
expect "which it shows as any replica does" shows tick SLAVESIDE_DISABLED 3
