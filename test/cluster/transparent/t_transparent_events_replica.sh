# shellcheck shell=bash
# A plain replica that was seeded from a dump of the application's database keeps running while events are claimed, changed and dropped:
# behind the writer, and behind another node. The nodes keep the same GTIDs across a full restart that follows a claim.
# A bootstrap passes the GTIDs of unreplicated writes.
# shellcheck source=test/cluster/lib/binlog.sh
. "$(dirname "$0")/lib/binlog.sh"
NODE_CNF=$BINLOG_CNF
# shellcheck source=test/cluster/transparent/events.sh
. "$(dirname "$0")/transparent/events.sh"
node_options cluster.transparent=yes
profile_without schema "the replica is seeded with one database"
test_begin
must with_plugin
must cluster_start 2
must runs_table 1
must sql 1 "CREATE USER replica; GRANT REPLICATION SLAVE ON *.* TO replica; CREATE EVENT t.tick ON SCHEDULE EVERY 1 SECOND $(notes tick)"
must next_runs 1 tick 1

must node_prepare 3
node_launch 3 --wsrep-on=OFF --wsrep-provider=none --skip-log-bin --server-id=44 --event-scheduler=OFF
must wait_until 60 sql 3 "DO 0" 2>/dev/null
mariadb-dump --no-defaults --user=root --socket="$(node_dir 1)/sock" --single-transaction --master-data --gtid --events --databases t >"$LS_WORK/dump.sql"
must client 3 <"$LS_WORK/dump.sql"
has_rows() { [ "$(sql 3 "SELECT COUNT(*) FROM t.runs")" -ge "$1" ]; }

for i in 1 2; do
    must sql 3 "STOP SLAVE; CHANGE MASTER TO MASTER_HOST='$(node_host $i)', MASTER_PORT=$(node_port $i), MASTER_USER='replica', MASTER_USE_GTID=slave_pos,
        MASTER_SSL=0, MASTER_SSL_VERIFY_SERVER_CERT=0; START SLAVE"
    must sql 1 "CREATE EVENT t.other ON SCHEDULE EVERY 1 SECOND DO DO 0; ALTER EVENT t.other DISABLE; DROP EVENT t.other"
    must next_runs 1 tick 2
    expect "behind node$i the replica gets the runs" wait_until 20 has_rows "$(run_count 1 tick)"
    expect_same "  and goes on" ON "$(status 3 Slave_running)"
done

must sql 1 "DROP EVENT t.tick; CREATE EVENT t.idle ON SCHEDULE EVERY 1 SECOND DO DO 0"
sleep 2

# A replica that comes from release 0.6.0 can stand at a claim's GTID. These are the manual's steps.
has_failed() { client 3 --column-names -e 'SHOW SLAVE STATUS\G' | grep -q "Last_IO_Errno: 1236"; }
has_moved() { [ "$(sql 3 "SELECT COUNT(*) FROM t.runs WHERE event = 'moved'")" = 1 ]; }
must sql 3 "STOP SLAVE; SET GLOBAL gtid_strict_mode = ON; SET GLOBAL gtid_slave_pos = '$(sql 2 "SELECT WSREP_LAST_SEEN_GTID()")'; START SLAVE"
expect "a replica in a gap stops" wait_until 20 has_failed
must sql 1 "INSERT INTO t.runs (event) VALUES ('moved')"
must synced_sql 2 "SELECT 1 FROM t.runs LIMIT 0"
must sql 3 "STOP SLAVE; SET GLOBAL gtid_strict_mode = OFF; START SLAVE"
expect "  and goes on without gtid_strict_mode" wait_until 20 has_moved
must sql 3 "SET GLOBAL gtid_strict_mode = ON"

sleep 2
must node_stop 2
must node_stop 1
must node_start 1 --wsrep-new-cluster
must node_start 2
must sql 1 "INSERT INTO t.runs (event) VALUES ('restarted')"
last_gtid() { synced_sql "$1" "BEGIN; SELECT REGEXP_SUBSTR(@@gtid_binlog_pos, '7-1-[0-9]+'); COMMIT"; }
expect_same "after a full restart a commit has the same GTID on both nodes" "$(last_gtid 1)" "$(last_gtid 2)"

must node_stop 2
must sql 1 "DROP EVENT t.idle; SET GLOBAL gtid_strict_mode = OFF; SET wsrep_on = OFF, gtid_domain_id = 7; INSERT INTO t.runs (event) VALUES ('own'); INSERT INTO t.runs (event) VALUES ('own')"
before=$(last_gtid 1)
must node_stop 1
must node_start 1 --wsrep-new-cluster
must sql 1 "INSERT INTO t.runs (event) VALUES ('next')"
after=$(last_gtid 1)
expect "a bootstrap continues after the unreplicated writes" test "${after##*-}" -gt "${before##*-}"
expect "  and the replicas need no check" replicas_are_sound 1
